package org.raftactors.cluster.internal.operations.balance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.TransferLeadership;
import org.raftactors.TransferOutcome;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Briefing;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Give;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Inquire;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Offer;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Poll;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Polled;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Reply;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Verdict;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Willingness;
import org.raftactors.cluster.internal.operations.balance.LeaderReport.Traits;
import org.raftactors.cluster.internal.runtime.explain.CallFacts;
import org.raftactors.cluster.internal.runtime.explain.SteeringFacts;
import org.raftactors.cluster.internal.runtime.state.LeaderPreference;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.cluster.internal.support.disk.DiskWatch;
import org.raftactors.cluster.internal.support.disk.DiskWatch.DiskSample;
import org.raftactors.cluster.internal.support.disk.NodeCondition;
import org.raftactors.cluster.internal.support.settings.BalanceSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.StartReplica;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;
import org.slf4j.event.Level;

/**
 * Reports the leaders of this node, and has the last word on each transfer from or to it. It reads
 * the samples that replicas publish, so it wakes none to look at it. It has no timer, and nothing
 * of it is durable.
 *
 * <p>A node takes no part in a transfer while it is drained, joining, leaving, stopping or short of
 * disk space, or while it has fewer good connections than another node.
 */
final class BalanceAgent extends AbstractBehavior<BalanceAgent.Command> {

  /** Message to this actor. */
  interface Command {}

  /** An offer that waits for the start of its replica. */
  private record Waiting(Offer offer, int looksLeft) implements Command {}

  /** Its name below {@code /system}. */
  static final String NAME = "raft-balance";

  /** Longest wait for the end of a transfer. */
  static final Duration TRANSFER_PATIENCE = Duration.ofSeconds(5);

  private static final Duration START_PAUSE = Duration.ofMillis(10);
  private static final int START_LOOKS = 50;
  private static final String STOPPING = "is stopping";

  /** Polls between two looks at the replicas of a node where nothing happens. */
  private static final int POLLS_AT_REST = 60;

  private final BalanceSettings settings;
  private final LeaderBalancing balancing;
  private final NodeState state;
  private final RocksDbStore store;
  private final Monitor monitor;
  private final Leaderships leaderships;
  private final DiskWatch disk;
  private final ProcessEnvironment process;
  private final long epoch;
  private long activity = -1;
  private long quietPolls;

  private BalanceAgent(
      ActorContext<Command> context,
      BalanceSettings settings,
      LeaderBalancing balancing,
      NodeState state,
      RocksDbStore store) {
    super(context);
    this.process = ProcessEnvironment.of(context.getSystem());
    this.epoch = process.nanoTime();
    this.settings = settings;
    this.balancing = balancing;
    this.state = state;
    this.store = store;
    this.monitor = Monitor.get(context.getSystem());
    this.leaderships =
        new Leaderships(state.presence().self(), settings, new Random(process.random().nextLong()));
    this.disk = new DiskWatch(settings);
    showOwnPart();
  }

  static Behavior<Command> create(
      BalanceSettings settings, LeaderBalancing balancing, NodeState state, RocksDbStore store) {
    return Behaviors.setup(context -> new BalanceAgent(context, settings, balancing, state, store));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Poll.class, this::onPoll)
        .onMessage(Offer.class, this::onOffer)
        .onMessage(Waiting.class, waiting -> answer(waiting.offer(), waiting.looksLeft()))
        .onMessage(Give.class, this::onGive)
        .onMessage(Inquire.class, this::onInquire)
        .build();
  }

  private boolean takesPart() {
    return settings.enabled()
        && obstacle().isEmpty()
        && !state.presence().connections().isOutdone()
        && Fitness.mayLead(state.map().node(state.presence().self()));
  }

  /** Names the trouble because of which this node neither gives nor takes leaderships. */
  private Optional<String> obstacle() {
    if (balancing.isStopping() || state.stopped().isDone()) {
      return Optional.of(STOPPING);
    } else if (!state.started().isDone()) {
      return Optional.of("has not started its replicas");
    } else if (!state.standstill().isRuledOut()) {
      return Optional.of("was suspended, and waits to hear from a majority of the nodes");
    }
    // A very slow disk often seems to hang, and must still give its leaderships away.
    return state
        .presence()
        .conditions()
        .measure()
        .map(NodeCondition::verdict)
        .filter(own -> !own.takesWrites() && !(own == DiskVerdict.HANGING && isSlow()))
        .map(
            own ->
                switch (own) {
                  case HANGING -> own.text();
                  case FAILED -> "cannot use its store";
                  default -> DiskVerdict.LOW.text();
                });
  }

  private Behavior<Command> onInquire(Inquire inquiry) {
    Optional<String> obstacle =
        obstacle()
            .or(() -> disk.verdict().map(slow -> "has a much slower disk than the other nodes"))
            .or(() -> balancing.admit() ? Optional.empty() : Optional.of(STOPPING));
    inquiry.replyTo().tell(new Willingness(obstacle, balancing.holdMillis()));
    return this;
  }

  private Behavior<Command> onPoll(Poll poll) {
    Optional<Briefing> briefing = poll.briefing();
    if (settings.enabled()) {
      state.steering().follow(briefing.map(Briefing::preference).orElse(LeaderPreference.NONE));
      watchDisk(briefing.map(Briefing::otherDisks).orElse(List.of()));
    }
    List<CallFacts.Kind> calls =
        Attempts.get(getContext().getSystem()).status().stream().map(CallFacts.Kind::of).toList();
    Traits traits =
        new Traits(settings.preferredZone(), isSlow(), disk.sample(now()), Optional.of(calls));
    poll.replyTo()
        .tell(
            new Polled(
                takesPart()
                    ? Optional.of(report(poll.detailed()).with(traits))
                    : Optional.empty()));
    return this;
  }

  private void watchDisk(List<DiskSample> others) {
    boolean wasSlow = isSlow();
    RocksDbCounters totals = store.counters();
    disk.observe(
        new DiskWatch.Reading(totals.batches(), totals.writeNanos(), totals.bytes(), now()),
        others);
    showOwnPart();
    DiskWatch.SlowDisk slow = disk.verdict().orElse(null);
    if (slow != null && !wasSlow) {
      monitor.report(
          Level.WARN,
          "leader balancing: syncs take %d ms on this node and %d ms on the other nodes, so this node gives its leaderships away"
              .formatted(slow.syncMicros() / 1_000, slow.peerSyncMicros() / 1_000));
    } else if (slow == null && wasSlow) {
      monitor.report(
          Level.INFO, "leader balancing: the disk has recovered, so this node may lead again");
    }
  }

  private void showOwnPart() {
    if (settings.enabled()) {
      state.steering().show(new SteeringFacts(settings.preferredZone(), disk.verdict()));
    }
  }

  private boolean isSlow() {
    return disk.verdict().isPresent();
  }

  /** Samples follow the counters with a delay, so the first quiet poll still looks at them. */
  private LeaderReport report(boolean detailed) {
    long before = activity;
    activity = monitor.total(Counter.TERM_CHANGES) + monitor.total(Counter.COMMANDS_COMMITTED);
    quietPolls = activity == before ? quietPolls + 1 : 0;
    LeaderReport last = leaderships.summary();
    if (detailed || quietPolls % POLLS_AT_REST <= 1 || last.load() > 0 || !last.measured()) {
      look();
    }
    return detailed
        ? leaderships.details(id -> monitor.replica(id).map(this::targets).orElse(List.of()), now())
        : leaderships.summary();
  }

  /** A candidate counts: a transfer is reported as done before its target has won. */
  private void look() {
    List<Leaderships.Seen> seen = new ArrayList<>();
    for (PartitionId id : state.partitions().keySet()) {
      monitor
          .replica(id)
          .filter(
              each -> each.status().role() == Role.LEADER || each.status().role() == Role.CANDIDATE)
          .ifPresent(each -> seen.add(seen(each)));
    }
    leaderships.update(seen, now());
  }

  private Leaderships.Seen seen(ReplicaSample sample) {
    PartitionStatus status = sample.status();
    long earlierLeaders = sample.leaderChanges() - (status.role() == Role.LEADER ? 1 : 0);
    return new Leaderships.Seen(
        status.partition(),
        status.term(),
        earlierLeaders > 0,
        status.lastIndex(),
        now() - sample.ageNanos());
  }

  private List<NodeId> targets(ReplicaSample leader) {
    long load = leaderships.load(leader.status().partition());
    List<NodeId> fit =
        isSlow()
            ? Fitness.targetsDespiteItsDisk(leader, load, state.map())
            : Fitness.targets(leader, load, state.map());
    return fit.stream().filter(state.presence()::isPresent).toList();
  }

  /** A node that has returned need not have started the replicas of partitions that sleep. */
  private Behavior<Command> onOffer(Offer offer) {
    boolean starts =
        obeys(offer.report())
            && monitor
                .replica(offer.partition())
                .filter(own -> own.status().deferred())
                .isPresent();
    if (starts) {
      state.replica(offer.partition()).ifPresent(replica -> replica.tell(StartReplica.now()));
    }
    return answer(offer, starts ? START_LOOKS : 0);
  }

  private Behavior<Command> answer(Offer offer, int looksLeft) {
    Optional<ReplicaSample> fit =
        monitor.replica(offer.partition()).filter(own -> Fitness.canTake(own, offer.load()));
    if (fit.isEmpty() && looksLeft > 0) {
      getContext()
          .scheduleOnce(START_PAUSE, getContext().getSelf(), new Waiting(offer, looksLeft - 1));
    } else if (fit.isPresent()
        && !isSlow()
        && wouldKeep(fit.get().status())
        && obeys(offer.report())
        && balancing.admit()) {
      leaderships.expect(offer.partition(), offer.load(), now());
      offer.replyTo().tell(new Reply(Verdict.DONE));
    } else {
      offer.replyTo().tell(new Reply(Verdict.DECLINED));
    }
    return this;
  }

  /** A node with a bad network or an outdated map would give such a leadership away again. */
  private boolean wouldKeep(PartitionStatus own) {
    return !state.isBorrowed(own.partition())
        && (state.presence().connections().lastingTroubles().isEmpty()
            || state.hasConnectedMajority(own, state.presence().self()));
  }

  private Behavior<Command> onGive(Give give) {
    PartitionId id = give.partition();
    ReplicaSample own = monitor.replica(id).orElse(null);
    ActorRef<RaftPartition.Command> replica = state.partitions().get(id);
    Optional<ReplicaId> target =
        Optional.ofNullable(state.map().partition(id))
            .map(partition -> partition.replicaOn(give.to()))
            .map(MappedReplica::id);
    if (own == null
        || replica == null
        || target.isEmpty()
        || !obeys(give.report())
        || !targets(own).contains(give.to())
        || !leaderships.release(id, own.status().term(), now())) {
      give.replyTo().tell(new Reply(Verdict.DECLINED));
      return this;
    }
    var unused =
        DirectAsk.<RaftPartition.Command, TransferOutcome>stage(
                replica,
                replyTo -> new TransferLeadership(target, replyTo),
                TRANSFER_PATIENCE,
                getContext().getSystem())
            .exceptionally(silence -> TransferOutcome.TIMED_OUT)
            .thenAccept(outcome -> give.replyTo().tell(new Reply(verdict(outcome))));
    return this;
  }

  private static Verdict verdict(TransferOutcome outcome) {
    return switch (outcome) {
      case DONE -> Verdict.DONE;
      case TIMED_OUT -> Verdict.FAILED;
      case ALREADY_LEADER, NOT_LEADER, NO_SUCH_VOTER, IN_PROGRESS -> Verdict.DECLINED;
    };
  }

  private boolean obeys(long report) {
    return leaderships.isCurrent(report, now()) && takesPart();
  }

  private long now() {
    return process.nanoTime() - epoch;
  }
}
