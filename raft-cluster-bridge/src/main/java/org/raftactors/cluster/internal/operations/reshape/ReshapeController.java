package org.raftactors.cluster.internal.operations.reshape;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PlanStep;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.SystemLeadership;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.Reshape;
import org.raftactors.internal.support.requests.ReshapeResult;
import org.slf4j.event.Level;

/**
 * Leads the open splits, merges and removals to their ends, by {@link PlanStep}. Each node has one;
 * it works where the system partition is led from. It keeps nothing durable, and each step is
 * harmless however late it comes: after a crash, another node goes on from the map and the logs.
 *
 * <p>Keys wait between some of the steps. So it acts on each new map and each answer at once, and
 * asks again after pauses that grow with the wait. Without plans it has no timer.
 */
final class ReshapeController extends AbstractBehavior<ReshapeController.Event> {

  /** Message to the controller, from its own node. */
  sealed interface Event {}

  /** Events without data. */
  enum Signal implements Event {
    /** The plans have changed, or time has passed. */
    LOOK,
    LEADS,
    FOLLOWS,
    SILENT,
    STOP
  }

  private record Round(long plan) implements Event {}

  private record Heard(long plan, NodeId node, PlanMessage.@Nullable Progress progress)
      implements Event {}

  private record Answered(long plan, PlanStep step, Optional<String> refusal) implements Event {}

  /** Between two looks at the leadership of the system partition. */
  private static final Duration PAUSE = Duration.ofMillis(200);

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Questions under way at once: those to a node share a bounded queue with its votes. */
  private static final StepBound MOST_QUESTIONS = new StepBound("open questions of plans", 256, 8);

  private final TimerScheduler<Event> timers;
  private final NodeSettings settings;
  private final ProcessEnvironment process;
  private final NodeState state;
  private final Addresses addresses;
  private final MapChanges changes;
  private final BiConsumer<Long, PlanWait> waits;
  private final Map<Long, PlanAttempt> attempts = new HashMap<>();

  /** The plans of these attempts, as they were seen last. */
  private final Map<Long, Plan> seen = new HashMap<>();

  /** The nanoseconds of this node's earlier attempts, so that elections keep no plan open. */
  private final Map<Long, Long> spent = new HashMap<>();

  private int questions;

  private ReshapeController(
      ActorContext<Event> context,
      TimerScheduler<Event> timers,
      NodeSettings settings,
      NodeState state,
      Addresses addresses,
      MapChanges changes,
      BiConsumer<Long, PlanWait> waits) {
    super(context);
    this.process = ProcessEnvironment.of(context.getSystem());
    this.timers = timers;
    this.settings = settings;
    this.state = state;
    this.addresses = addresses;
    this.changes = changes;
    this.waits = waits;
    context.pipeToSelf(state.stopped(), (done, failure) -> Signal.STOP);
    timers.startSingleTimer(Signal.LOOK, PAUSE);
  }

  static Behavior<Event> create(
      NodeSettings settings,
      NodeState state,
      Addresses addresses,
      MapChanges changes,
      BiConsumer<Long, PlanWait> waits) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new ReshapeController(
                        context, timers, settings, state, addresses, changes, waits)));
  }

  @Override
  public Receive<Event> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Signal.LOOK, this::onLook)
        .onMessageEquals(Signal.LEADS, this::onLeads)
        .onMessageEquals(Signal.FOLLOWS, this::onFollows)
        .onMessageEquals(Signal.SILENT, () -> this)
        .onMessageEquals(Signal.STOP, Behaviors::stopped)
        .onMessage(Round.class, round -> onRound(round.plan()))
        .onMessage(Heard.class, this::onHeard)
        .onMessage(Answered.class, this::onAnswered)
        .build();
  }

  private Behavior<Event> onLook() {
    ClusterMap map = state.map();
    map.ended().stream().filter(plan -> attempts.containsKey(plan.id())).forEach(this::report);
    attempts.keySet().removeIf(id -> map.plan(id).isEmpty());
    spent.keySet().removeIf(id -> map.plan(id).isEmpty());
    seen.keySet().retainAll(attempts.keySet());
    if (!map.plans().isEmpty()) {
      timers.startSingleTimer(Signal.LOOK, PAUSE);
      state.replica(ClusterMap.SYSTEM).ifPresent(this::askRole);
    }
    return this;
  }

  private void askRole(ActorRef<RaftPartition.Command> system) {
    getContext()
        .pipeToSelf(
            StatusQuestion.ask(system, PATIENCE, getContext().getSystem()),
            (status, silence) -> {
              if (status == null) {
                return Signal.SILENT;
              }
              return SystemLeadership.byStatus(status) ? Signal.LEADS : Signal.FOLLOWS;
            });
  }

  private Behavior<Event> onLeads() {
    for (Plan plan : state.map().plans()) {
      // A removal or a decided merge counts its time anew. If it were overdue at once, it would
      // delete a log before any node has reported the readers of that log.
      boolean canBeGivenUp = plan.phase() == Plan.Phase.PLANNED && plan.kind() != Plan.Kind.REMOVAL;
      long earlier = canBeGivenUp ? spent.getOrDefault(plan.id(), 0L) : 0;
      attempts.computeIfAbsent(
          plan.id(),
          id -> new PlanAttempt(process.nanoTime() - earlier, settings.reshape().waitForReaders()));
      if (!plan.equals(seen.put(plan.id(), plan))) {
        report(plan);
        decide(plan.id());
        onRound(plan.id());
      }
    }
    return this;
  }

  private Behavior<Event> onFollows() {
    attempts.forEach((id, attempt) -> spent.put(id, attempt.age(process.nanoTime())));
    attempts.clear();
    seen.clear();
    return this;
  }

  /** Asks the nodes of a plan. One that is not heard counts as silent at once. */
  private Behavior<Event> onRound(long id) {
    ClusterMap map = state.map();
    PlanAttempt attempt = attempts.get(id);
    Plan plan = map.plan(id).orElse(null);
    if (attempt == null || plan == null) {
      return this;
    }
    attempt.beginRound();
    timers.startSingleTimer(new Round(id), attempt.pause(process.nanoTime()));
    for (MappedNode node : nodesOf(map, plan)) {
      if (!state.presence().isPresent(node.id())) {
        attempt.absent(node.id());
        decide(id);
      } else if (questions < MOST_QUESTIONS.get() && attempt.ask(node.id())) {
        inquire(plan, node);
      }
    }
    return this;
  }

  private static List<MappedNode> nodesOf(ClusterMap map, Plan plan) {
    return plan.partitions().stream()
        .flatMap(id -> Objects.requireNonNull(map.partition(id)).replicas().stream())
        .map(replica -> Objects.requireNonNull(map.node(replica.node())))
        .distinct()
        .toList();
  }

  private void inquire(Plan plan, MappedNode node) {
    questions++;
    ActorRef<PlanAgent.Event> agent = addresses.service(node, PlanAgent.NAME);
    getContext()
        .pipeToSelf(
            DirectAsk.<PlanAgent.Event, PlanMessage.Progress>stage(
                agent,
                replyTo ->
                    new PlanMessage.Inquiry(
                        state.clusterId(), plan.id(), plan.partitions(), replyTo),
                PATIENCE,
                getContext().getSystem()),
            (progress, silence) -> new Heard(plan.id(), node.id(), progress));
  }

  private Behavior<Event> onHeard(Heard event) {
    questions--;
    PlanAttempt attempt = attempts.get(event.plan());
    if (attempt != null) {
      attempt.heard(event.node(), event.progress());
      decide(event.plan());
    }
    return this;
  }

  private void decide(long id) {
    ClusterMap map = state.map();
    PlanAttempt attempt = attempts.get(id);
    Plan plan = map.plan(id).orElse(null);
    if (attempt == null || plan == null) {
      return;
    }
    Planner.Sight sight = state.presence().sight(settings.repairAfter());
    attempt.delaysRepair(
        plan.target()
            .map(map::partition)
            .filter(kept -> canBeRepaired(map, kept, sight))
            .isPresent());
    attempt.hindered(
        Stream.concat(Stream.of(ClusterMap.SYSTEM), plan.partitions().stream())
            .flatMap(each -> Stream.ofNullable(map.partition(each)))
            .flatMap(each -> lackOfDisks(each, sight).stream())
            .findFirst());
    PlanStep step = attempt.next(map, plan, settings.reshape().giveUpAfter(), process.nanoTime());
    if (step instanceof PlanStep.Wait wait) {
      waits.accept(id, attempt.describe(wait));
    } else if (step instanceof PlanStep.Append append && attempt.take(step)) {
      waits.accept(id, attempt.describe(attempt.awaitedEntry(append)));
      append(map, id, append);
    } else if (step instanceof PlanStep.Tell tell && attempt.take(step)) {
      tell(plan, tell);
    }
  }

  /** An idle partition keeps its leader, even if no majority could store the plan's next entry. */
  private static Optional<String> lackOfDisks(MappedPartition partition, Planner.Sight sight) {
    List<NodeId> voters =
        partition.replicas().stream()
            .filter(each -> each.role() == ReplicaRole.VOTER)
            .map(MappedReplica::node)
            .toList();
    List<String> troubles =
        voters.stream()
            .filter(node -> !sight.isPresent(node) || !sight.disk(node).stores())
            .map(
                node ->
                    node + " " + (sight.isPresent(node) ? sight.disk(node).text() : "is silent"))
            .toList();
    return 2 * troubles.size() < voters.size()
        ? Optional.empty()
        : Optional.of(
            "no majority of %s can store entries, since %s"
                .formatted(partition.id(), String.join(", and ", troubles)));
  }

  /** Tells whether a partition has lost a voter, and a node could take a new replica. */
  private static boolean canBeRepaired(
      ClusterMap map, MappedPartition partition, Planner.Sight sight) {
    List<NodeId> able =
        map.nodes().stream()
            .filter(node -> node.standing() == NodeStanding.UP && sight.isWorking(node.id()))
            .map(MappedNode::id)
            .toList();
    boolean hasFreeNode = able.stream().anyMatch(node -> partition.replicaOn(node) == null);
    return partition.replicas().stream()
        .filter(each -> each.role() == ReplicaRole.VOTER)
        .filter(each -> sight.isLost(partition.id(), each) || isReplaced(map, each.node(), sight))
        .anyMatch(each -> hasFreeNode || able.contains(each.node()));
  }

  private static boolean isReplaced(ClusterMap map, NodeId node, Planner.Sight sight) {
    return !sight.isPresent(node)
        && Objects.requireNonNull(map.node(node)).standing() != NodeStanding.UP;
  }

  private void append(ClusterMap map, long plan, PlanStep.Append append) {
    MappedPartition partition = Objects.requireNonNull(map.partition(append.partition()));
    MappedReplica leader = partition.replica(append.leader());
    if (leader == null) {
      return; // it has left, and its successor makes another step
    }
    getContext()
        .pipeToSelf(
            DirectAsk.<RaftPartition.Command, ReshapeResult>stage(
                addresses.replica(
                    Objects.requireNonNull(map.node(leader.node())), partition, leader.id()),
                replyTo -> new Reshape(append.change(), replyTo),
                PATIENCE,
                getContext().getSystem()),
            (result, silence) ->
                new Answered(
                    plan,
                    append,
                    result instanceof ReshapeResult.Refused refused
                        ? Optional.of(partition.id() + " refuses: " + refused.reason())
                        : Optional.empty()));
  }

  private void tell(Plan plan, PlanStep.Tell tell) {
    getContext()
        .pipeToSelf(
            changes.change(
                map ->
                    map.plan(plan.id())
                        .filter(plan::equals)
                        .map(open -> tell.command(map.version())),
                PATIENCE),
            (answer, failure) ->
                new Answered(
                    plan.id(),
                    tell,
                    answer instanceof SystemAnswer.Refused refused
                        ? Optional.of(refused.text())
                        : Optional.empty()));
  }

  private Behavior<Event> onAnswered(Answered event) {
    PlanAttempt attempt = attempts.get(event.plan());
    if (attempt != null) {
      attempt.answered(event.step());
      event.refusal().ifPresent(attempt::refused);
      event.refusal().ifPresent(reason -> waits.accept(event.plan(), attempt.describe(reason)));
      timers.startSingleTimer(new Round(event.plan()), attempt.pause(process.nanoTime()));
    }
    return this;
  }

  /** Tells operators of a plan's new phase, and counts its end. */
  private void report(Plan plan) {
    Monitor monitor = Monitor.get(getContext().getSystem());
    String news =
        switch (plan.phase()) {
          case PLANNED -> "begins: " + plan.reason();
          case DECIDED -> "is decided";
          case SWITCHED -> "has passed the keys on";
          case ABANDONED -> "is given up: " + plan.failure().orElse("");
          case DONE -> "is done";
          case DROPPED -> "has ended without an effect";
        };
    monitor.report(
        plan.phase() == Plan.Phase.ABANDONED ? Level.WARN : Level.INFO, plan.title() + " " + news);
    boolean isDone = plan.phase() == Plan.Phase.DONE;
    boolean isClosed = isDone || plan.phase() == Plan.Phase.DROPPED;
    if (isClosed && plan.kind() == Plan.Kind.SPLIT) {
      monitor.count(isDone ? Counter.SPLITS : Counter.SPLITS_GIVEN_UP);
    } else if (isClosed && plan.kind() == Plan.Kind.MERGE) {
      monitor.count(isDone ? Counter.MERGES : Counter.MERGES_GIVEN_UP);
    }
  }
}
