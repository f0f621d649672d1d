package org.raftactors.cluster.internal.operations.balance;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Give;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Offer;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Poll;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Polled;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Reply;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Verdict;
import org.raftactors.cluster.internal.operations.balance.BalanceStep.Transfer;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.RollCall;
import org.raftactors.cluster.internal.runtime.state.SystemLeadership;
import org.raftactors.cluster.internal.support.settings.BalanceSettings;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.event.Level;

/**
 * Runs rounds while this node leads the system partition: polls the nodes, polls them for details
 * if they are uneven, plans, and carries the plan out. A round begins only after the last has
 * ended, so its reports include all earlier transfers. Nothing is durable: a successor begins with
 * a poll.
 */
final class BalanceController extends AbstractBehavior<BalanceController.Command> {

  /** Message to this actor. */
  interface Command {}

  private record Begin(boolean detailed) implements Command {}

  private record Reports(boolean detailed, List<LeaderReport> reports) implements Command {}

  /** The end of a request of a step. A step offers each of its transfers, then asks for each. */
  private record Replied(BalanceStep step, int request, Verdict verdict) implements Command {}

  /** Transfers that share a line in the log. */
  private record Cause(NodeId from, NodeId to, String reason) {}

  private static final Duration POLL_PATIENCE = Duration.ofSeconds(2);

  /** Longest pause after a round that had something to do. */
  private static final Duration BUSY_PAUSE = Duration.ofSeconds(1);

  /** Steps under way at once: of partitions with load, and of any. */
  private static final int BUSY_AT_ONCE = 2;

  private static final StepBound AT_ONCE = new StepBound("transfers of idle leaders at once", 8, 2);

  private static final int NAMED_IN_LOG = 8;

  private final TimerScheduler<Command> timers;
  private final BalanceSettings settings;
  private final LeaderBalancing balancing;
  private final NodeState state;
  private final Addresses addresses;
  private final Monitor monitor;
  private final Pacing pacing;
  private final ProcessEnvironment process;
  private final long epoch;
  private final Map<NodeId, ActorRef<BalanceAgent.Command>> agents = new HashMap<>();
  private final Map<NodeId, Long> reportNumbers = new HashMap<>();
  private final Deque<BalanceStep> waiting = new ArrayDeque<>();
  private final Map<Cause, List<PartitionId>> moved = new LinkedHashMap<>();
  private final NodeTraits traits = new NodeTraits();
  private Optional<String> loggedMistake = Optional.empty();
  private int underWay;

  private BalanceController(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      BalanceSettings settings,
      LeaderBalancing balancing,
      NodeState state,
      Addresses addresses) {
    super(context);
    this.process = ProcessEnvironment.of(context.getSystem());
    this.epoch = process.nanoTime();
    this.timers = timers;
    this.settings = settings;
    this.balancing = balancing;
    this.state = state;
    this.addresses = addresses;
    this.monitor = Monitor.get(context.getSystem());
    this.pacing = new Pacing(settings);
    beginAfter(settings.stability(), false);
  }

  static Behavior<Command> create(
      BalanceSettings settings, LeaderBalancing balancing, NodeState state, Addresses addresses) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new BalanceController(context, timers, settings, balancing, state, addresses)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(
            Begin.class,
            begin -> balancing.isStopping() ? Behaviors.stopped() : poll(begin.detailed()))
        .onMessage(Reports.class, this::onReports)
        .onMessage(Replied.class, replied -> underWay > 0, this::onReplied)
        .build();
  }

  private void beginAfter(Duration pause, boolean detailed) {
    timers.startSingleTimer(Begin.class, new Begin(detailed), pause);
  }

  private boolean isInCharge() {
    return !balancing.isStopping() && SystemLeadership.bySample(getContext().getSystem());
  }

  private Behavior<Command> poll(boolean detailed) {
    boolean isInCharge = isInCharge();
    RollCall asked =
        RollCall.ofPresent(state, state.map()).only(node -> isInCharge && Fitness.mayLead(node));
    agents.clear();
    asked
        .nodes()
        .forEach(node -> agents.put(node.id(), addresses.service(node, BalanceAgent.NAME)));
    getContext()
        .pipeToSelf(
            asked.ask(node -> reportOf(node.id(), detailed)),
            (answers, never) ->
                new Reports(
                    detailed, answers.values().stream().flatMap(Optional::stream).toList()));
    return this;
  }

  /** A node that is silent takes no part; it does not count as one that leads nothing. */
  private CompletionStage<Optional<LeaderReport>> reportOf(NodeId node, boolean detailed) {
    Optional<BalanceMessage.Briefing> briefing = Optional.of(traits.briefing(node));
    return DirectAsk.<BalanceAgent.Command, Polled>stage(
            Objects.requireNonNull(agents.get(node)),
            replyTo -> new Poll(detailed, replyTo, briefing),
            POLL_PATIENCE,
            getContext().getSystem())
        .thenApply(polled -> polled.report().filter(report -> report.node().equals(node)));
  }

  private Behavior<Command> onReports(Reports polled) {
    int partitions = state.keyedPartitions().size();
    Ranking ranking = rank(polled.reports());
    if (pacing.observe(ranking, partitions, now())) {
      if (!polled.detailed()) {
        return poll(true);
      }
      reportNumbers.clear();
      polled.reports().forEach(report -> reportNumbers.put(report.node(), report.number()));
      waiting.addAll(pacing.plan(ranking, partitions, now()));
    }
    if (waiting.isEmpty()) {
      beginAfter(settings.stability(), false);
      return this;
    }
    return goOn();
  }

  private Ranking rank(List<LeaderReport> reports) {
    if (agents.isEmpty()) {
      traits.forget();
    } else {
      traits.update(reports, state.map());
      Optional<String> mistake = traits.mistake(state.map());
      if (!mistake.equals(loggedMistake)) {
        mistake.ifPresent(text -> monitor.report(Level.WARN, "leader balancing: " + text));
        loggedMistake = mistake;
      }
    }
    return Ranking.of(reports, traits.preference(), state.map());
  }

  private Behavior<Command> goOn() {
    if (!isInCharge()) {
      waiting.clear();
    }
    while (!waiting.isEmpty()
        && underWay
            < (waiting.getFirst().transfers().get(0).load() > 0 ? BUSY_AT_ONCE : AT_ONCE.get())) {
      underWay++;
      send(waiting.removeFirst(), 0);
    }
    if (underWay == 0) {
      moved.forEach(this::log);
      moved.clear();
      beginAfter(Collections.min(List.of(BUSY_PAUSE, settings.stability())), true);
    }
    return this;
  }

  private void send(BalanceStep step, int request) {
    Transfer transfer = step.transfers().get(request % step.transfers().size());
    boolean isOffer = request < step.transfers().size();
    NodeId receiver = isOffer ? transfer.to() : transfer.from();
    long report = Objects.requireNonNull(reportNumbers.get(receiver));
    getContext()
        .pipeToSelf(
            DirectAsk.<BalanceAgent.Command, Reply>stage(
                Objects.requireNonNull(agents.get(receiver)),
                replyTo ->
                    isOffer
                        ? new Offer(report, transfer.partition(), transfer.load(), replyTo)
                        : new Give(report, transfer.partition(), transfer.to(), replyTo),
                BalanceAgent.TRANSFER_PATIENCE.plus(POLL_PATIENCE),
                getContext().getSystem()),
            (reply, silence) ->
                new Replied(step, request, reply == null ? Verdict.FAILED : reply.verdict()));
  }

  private Behavior<Command> onReplied(Replied replied) {
    BalanceStep step = replied.step();
    int transfers = step.transfers().size();
    Transfer transfer = step.transfers().get(replied.request() % transfers);
    if (replied.verdict() != Verdict.DONE) {
      missed(transfer, replied.verdict());
    } else if (replied.request() >= transfers) {
      pacing.made(step, now());
      moved
          .computeIfAbsent(
              new Cause(transfer.from(), transfer.to(), step.reason()), cause -> new ArrayList<>())
          .add(transfer.partition());
    }
    if (replied.verdict() == Verdict.DONE && replied.request() + 1 < 2 * transfers) {
      send(step, replied.request() + 1);
      return this;
    }
    underWay--;
    return goOn();
  }

  private void missed(Transfer transfer, Verdict verdict) {
    pacing.missed(transfer, verdict, now());
    if (verdict == Verdict.FAILED) {
      waiting.clear();
      monitor.report(
          Level.INFO,
          "leader balancing: %s did not take over %s from %s in time, and is given nothing for %d s"
              .formatted(
                  transfer.to(),
                  transfer.partition(),
                  transfer.from(),
                  settings.coolDown().toSeconds()));
    }
  }

  private void log(Cause cause, List<PartitionId> partitions) {
    String names =
        partitions.stream()
            .sorted()
            .limit(NAMED_IN_LOG)
            .map(PartitionId::toString)
            .collect(Collectors.joining(", "));
    int more = partitions.size() - NAMED_IN_LOG;
    monitor.report(
        Level.INFO,
        "leader balancing: moved %s from %s to %s, since %s"
            .formatted(
                more > 0 ? names + " and " + more + " more" : names,
                cause.from(),
                cause.to(),
                cause.reason()));
  }

  private long now() {
    return process.nanoTime() - epoch;
  }
}
