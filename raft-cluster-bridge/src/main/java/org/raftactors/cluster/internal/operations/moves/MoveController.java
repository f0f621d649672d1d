package org.raftactors.cluster.internal.operations.moves;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.raftactors.ChangeMembers;
import org.raftactors.Describe;
import org.raftactors.MembersResult;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.placement.MoveWatch;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.map.system.SystemQuery;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.SystemLeadership;
import org.raftactors.cluster.internal.support.settings.AutoReshapeSettings;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;
import org.slf4j.event.Level;

/**
 * Changes the cluster's map as its {@link Planner} wants it, and finishes the moves in it. Each
 * node has one; it works where the system partition is led from, and each time confirms first that
 * its map is the present one. It keeps nothing durable: after a crash, or on another node, the map
 * and the partitions' logs say what is next.
 *
 * <p>Each change names the version of the map that it was made for, and has no effect on another
 * version. The controller plans several changes at once, but proposes each only after the change
 * before it has been applied.
 */
public final class MoveController extends AbstractBehavior<MoveController.Event> {

  /** Finds replicas of the map, those on this node among them. */
  @FunctionalInterface
  interface Replicas {

    /** Returns the actor of a replica; empty if it cannot be reached. */
    Optional<ActorRef<RaftPartition.Command>> find(PartitionId partition, MappedReplica replica);
  }

  /** The planner with its view of the nodes. */
  interface Planning {
    /** Tells whether there may be a step. Costs little while nothing changes. */
    boolean hasWork(ClusterMap map);

    /** The step to take now. */
    Optional<Intent.Step> step(ClusterMap map);

    /** The view of the nodes by which an open move goes on or is given up. */
    Planner.Sight sight();

    /**
     * Takes the status of a moving partition's leader, or of a follower that is sent a snapshot.
     */
    default void seen(MappedPartition partition, PartitionStatus status) {}

    /** Takes the status of a follower whose state machine must prove that it works. */
    default void trialSeen(PartitionStatus follower) {}

    /** Notes the reason why a move waits; empty if it goes on. */
    void waits(Move move, PlanWait reason);
  }

  /** Message to the controller, from itself. */
  public sealed interface Event {}

  /** Time has passed, nothing came of a question, or the node has stopped. */
  private enum Signal implements Event {
    TICK,
    NOTHING,
    STOP
  }

  /** The system partition is led from here, as far as its replica knows. */
  private record Leads(ClusterMap map, boolean plans) implements Event {}

  /** The map is the present one. */
  private record Confirmed(ClusterMap map, boolean plans) implements Event {}

  /** A command of a plan has led to this version of the map. The other commands are to follow. */
  private record Applied(long version, List<SystemCommand> rest) implements Event {}

  private record Described(PartitionStatus status) implements Event {}

  private record Receives(MappedPartition partition, PartitionStatus status) implements Event {}

  private record OnTrial(PartitionStatus status) implements Event {}

  /** The map had that version after a change was decided on. */
  private record Rechecked(
      long version, MappedPartition partition, MappedReplica leader, MoveStep.Change change)
      implements Event {}

  private record Refused(MappedPartition partition, String reason) implements Event {}

  /** Length of a tick. Each step of a move takes one at least. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Ticks between two looks at a map that has not changed. Without work, they pass at once. */
  private static final int LOOK_EVERY = 5;

  /** Most changes of the map between two ticks. */
  private static final StepBound MOST_COMMANDS =
      new StepBound("changes of the map in a tick", 8, 1);

  /** Most partitions that are asked between two ticks. */
  private static final StepBound MOST =
      new StepBound("moving partitions that are asked in a tick", 32, 2);

  private final NodeId self;
  private final Supplier<ClusterMap> maps;
  private final Replicas replicas;
  private final Planning planning;
  private final TimerScheduler<Event> timers;
  private final Map<PartitionId, MoveAttempt> attempts = new HashMap<>();
  private ClusterMap confirmed;

  /** Version of the map once it has taken all that was proposed since it was confirmed. */
  private long expected;

  /** Commands of the last plan. Those that got lost are proposed again, and logged once. */
  private List<SystemCommand> proposed = List.of();

  /** Version of the map that the planner was last asked about. */
  private long planned;

  /** Number of ticks so far. */
  private long now;

  /** Tick of the next look. */
  private long nextLook;

  /** Tick up to which none is left out. */
  private long busyUntil;

  private MoveController(
      ActorContext<Event> context,
      NodeId self,
      Supplier<ClusterMap> maps,
      Replicas replicas,
      Planning planning,
      TimerScheduler<Event> timers) {
    super(context);
    this.planning = planning;
    this.timers = timers;
    context.setLoggerName(MoveController.class);
    this.self = self;
    this.maps = maps;
    this.replicas = replicas;
    this.confirmed = maps.get();
  }

  /**
   * The controller of a node. It stops with the node.
   *
   * @param settings of the node
   * @param polls of the node, with its state and its view of placement
   */
  public static Behavior<Event> create(NodeSettings settings, ReportPolls polls) {
    NodeState state = polls.state();
    Addresses addresses = polls.addresses();
    Replicas replicas =
        (partition, replica) ->
            Optional.ofNullable(state.map().node(replica.node()))
                .flatMap(
                    node ->
                        Optional.ofNullable(state.map().partition(partition))
                            .map(found -> addresses.replica(node, found, replica.id())));
    return Behaviors.setup(
        context -> {
          AutoReshapeSettings automatic = settings.reshape().automatic();
          if (automatic.split() || automatic.merge()) {
            context.spawn(AutoReshaper.create(automatic, polls), "reshaper", OwnActors.CHILD);
          }
          return create(
              settings.self(),
              state::map,
              replicas,
              new PolledPlanning(settings, polls),
              state.stopped());
        });
  }

  /** The same for any replicas. */
  static Behavior<Event> create(
      NodeId self,
      Supplier<ClusterMap> maps,
      Replicas replicas,
      Planning planning,
      CompletionStage<Done> end) {
    Behavior<Event> controller =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startSingleTimer(Signal.TICK, PAUSE);
                      context.pipeToSelf(end, (done, failure) -> Signal.STOP);
                      return new MoveController(context, self, maps, replicas, planning, timers);
                    }));
    return Behaviors.supervise(controller)
        .onFailure(SupervisorStrategy.restart().withStopChildren(false));
  }

  @Override
  public Receive<Event> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Signal.TICK, this::onTick)
        .onMessageEquals(Signal.NOTHING, () -> this)
        .onMessageEquals(Signal.STOP, Behaviors::stopped)
        .onMessage(Leads.class, this::onLeads)
        .onMessage(Confirmed.class, this::onConfirmed)
        .onMessage(Applied.class, this::onApplied)
        .onMessage(Described.class, this::onDescribed)
        .onMessage(Receives.class, this::onReceives)
        .onMessage(OnTrial.class, this::onTrial)
        .onMessage(Rechecked.class, this::onRechecked)
        .onMessage(Refused.class, this::onRefused)
        .build();
  }

  private Behavior<Event> onTick() {
    int ticks = now < busyUntil ? 1 : LOOK_EVERY;
    timers.startSingleTimer(Signal.TICK, PAUSE.multipliedBy(ticks));
    now += ticks;
    ClusterMap map = maps.get();
    if (!map.isCurrent()) {
      return this;
    }
    List<MappedPartition> moving = moving(map);
    attempts.keySet().removeIf(id -> moving.stream().noneMatch(each -> each.id().equals(id)));
    // Nodes that come or fall silent are no matter of moments.
    boolean looks = map.version() != planned || now >= nextLook;
    planned = map.version();
    nextLook = looks ? now + LOOK_EVERY : nextLook;
    boolean plans = looks && planning.hasWork(map);
    if (plans || moving.stream().anyMatch(each -> attempt(each.id()).isDue(now))) {
      askSystem(
          map,
          Describe::new,
          (PartitionStatus status) ->
              SystemLeadership.byStatus(status) ? new Leads(map, plans) : Signal.NOTHING);
    }
    return this;
  }

  /** The partitions with an open move, the system partition first. */
  static List<MappedPartition> moving(ClusterMap map) {
    List<MappedPartition> moving = new ArrayList<>();
    if (map.system().move().isPresent()) {
      moving.add(map.system());
    }
    moving.addAll(map.partitions().moving());
    return moving;
  }

  private Behavior<Event> onLeads(Leads event) {
    SystemQuery query = new SystemQuery(event.map().version());
    askSystem(
        event.map(),
        replyTo -> Read.of(SystemMachine.CODECS.query(), query, ReadLevel.LINEARIZABLE, replyTo),
        (ReadResult<SystemAnswer> result) ->
            result instanceof ReadResult.Answered<SystemAnswer> answered
                    && answered.result() instanceof SystemAnswer.Done
                ? new Confirmed(event.map(), event.plans())
                : Signal.NOTHING);
    return this;
  }

  private Behavior<Event> onConfirmed(Confirmed event) {
    confirmed = event.map();
    expected = confirmed.version();
    List<SystemCommand> commands = event.plans() ? plan() : List.of();
    if (!commands.isEmpty() || !moving(confirmed).isEmpty()) {
      if (now >= busyUntil) {
        timers.startSingleTimer(Signal.TICK, PAUSE);
      }
      busyUntil = now + LOOK_EVERY;
    }
    return proposeInTurn(commands);
  }

  /**
   * Proposes each command only after the command before it has been applied. If another change
   * overtakes that command, the map gets the version that the next command expects, but is not the
   * map that it was made for.
   */
  private Behavior<Event> proposeInTurn(List<SystemCommand> commands) {
    if (commands.isEmpty()) {
      return askMoving();
    }
    askSystem(
        confirmed,
        replyTo -> Propose.of(SystemMachine.CODECS.command(), commands.get(0), replyTo),
        (ProposalResult<SystemAnswer> result) ->
            result instanceof ProposalResult.Committed<SystemAnswer> committed
                    && committed.result() instanceof SystemAnswer.Done done
                ? new Applied(done.version(), commands.subList(1, commands.size()))
                : Signal.NOTHING);
    return this;
  }

  private Behavior<Event> onApplied(Applied event) {
    expected = Math.max(expected, event.version());
    return proposeInTurn(event.rest());
  }

  private Behavior<Event> askMoving() {
    moving(confirmed).stream()
        .filter(partition -> attempt(partition.id()).isDue(now))
        .limit(MOST.get())
        .forEach(
            partition ->
                ask(
                    partition.id(),
                    attempt(partition.id()).choose(partition, now),
                    Describe::new,
                    Described::new));
    return this;
  }

  /** Returns the next command for the map, followed by those for the maps that it leads to. */
  private List<SystemCommand> plan() {
    List<SystemCommand> before = proposed;
    proposed = new ArrayList<>();
    ClusterMap map = confirmed;
    for (int i = 0; i < MOST_COMMANDS.get(); i++) {
      Optional<Intent.Step> next = planning.step(map);
      if (next.isEmpty()) {
        break;
      }
      SystemCommand command = next.get().command();
      proposed.add(command);
      if (!before.contains(command)) {
        report(Level.INFO, MapWords.of(next.get(), map));
      }
      map = Planner.after(map, command);
    }
    return proposed;
  }

  private void report(Level level, String text) {
    Monitor.get(getContext().getSystem()).report(level, text);
  }

  private MoveAttempt attempt(PartitionId partition) {
    return attempts.computeIfAbsent(partition, id -> new MoveAttempt());
  }

  private Behavior<Event> onDescribed(Described event) {
    PartitionStatus status = event.status();
    MappedPartition partition = confirmed.partition(status.partition());
    if (partition == null || partition.move().isEmpty()) {
      return this;
    }
    MoveAttempt attempt = attempt(partition.id());
    if (attempt.isLeader(status, now)) {
      planning.seen(partition, status);
      askReceiver(partition, status);
      MoveWatch.onTrial(partition, status)
          .forEach(follower -> ask(partition.id(), follower, Describe::new, OnTrial::new));
      MoveStep step = MoveStep.next(confirmed, partition, status, planning.sight());
      boolean isNew = attempt.isNew(step, now);
      if (isNew) {
        report(Level.INFO, "move of " + partition.id() + ": " + MapWords.of(step, partition));
      }
      if (isNew || step.equals(MoveStep.Wait.FOR_REPORTS)) {
        planning.waits(
            partition.move().get(),
            step instanceof MoveStep.Wait wait && status.outgoing().isEmpty()
                ? wait.cause()
                : PlanWait.NONE);
      }
      take(partition, status, step);
    }
    return this;
  }

  /** Asks the youngest replica that is sent a snapshot how far it has come. */
  private void askReceiver(MappedPartition partition, PartitionStatus leader) {
    leader.peers().stream()
        .filter(peer -> peer.state().equals("SNAPSHOT"))
        .map(PartitionStatus.Peer::replica)
        .max(Comparator.naturalOrder())
        .map(partition::replica)
        .ifPresent(
            receiver ->
                ask(
                    partition.id(),
                    receiver,
                    Describe::new,
                    (PartitionStatus status) -> new Receives(partition, status)));
  }

  private Behavior<Event> onReceives(Receives event) {
    planning.seen(event.partition(), event.status());
    return this;
  }

  private Behavior<Event> onTrial(OnTrial event) {
    planning.trialSeen(event.status());
    return this;
  }

  private void take(MappedPartition partition, PartitionStatus status, MoveStep step) {
    MappedReplica leader = partition.replica(status.replica());
    if (step instanceof MoveStep.Change change && leader != null) {
      recheck(partition, leader, change);
    } else if (step instanceof MoveStep.Settle settle) {
      // The command only reports what the partition's log has committed, so it suits any map.
      SystemCommand.Settled command = settle.command(expected++, partition.id());
      askSystem(
          confirmed,
          replyTo -> Propose.of(SystemMachine.CODECS.command(), command, replyTo),
          (ProposalResult<SystemAnswer> result) ->
              result instanceof ProposalResult.Committed<SystemAnswer> committed
                  ? settled(partition, command, committed.result())
                  : Signal.NOTHING);
    }
  }

  private Event settled(
      MappedPartition partition, SystemCommand.Settled command, SystemAnswer answer) {
    if (answer instanceof SystemAnswer.Done done
        && done.version() > command.expected()
        && !partition.id().equals(ClusterMap.SYSTEM)) {
      boolean arrived =
          partition.replicas().stream()
              .filter(each -> each.role() != ReplicaRole.LEAVING)
              .allMatch(
                  each ->
                      command.voters().contains(each.id())
                          || command.learners().contains(each.id()));
      Monitor.get(getContext().getSystem()).count(arrived ? Counter.MOVES : Counter.MOVES_GIVEN_UP);
    }
    return answer instanceof SystemAnswer.Refused refused
        ? new Refused(partition, refused.text())
        : Signal.NOTHING;
  }

  /**
   * Reads the map's version again: this process may have stood still since it confirmed its map.
   */
  private void recheck(MappedPartition partition, MappedReplica leader, MoveStep.Change change) {
    SystemQuery query = new SystemQuery(confirmed.version());
    askSystem(
        confirmed,
        replyTo -> Read.of(SystemMachine.CODECS.query(), query, ReadLevel.LINEARIZABLE, replyTo),
        (ReadResult<SystemAnswer> result) -> {
          if (result instanceof ReadResult.Answered<SystemAnswer> answered) {
            long version =
                answered.result() instanceof SystemAnswer.Stale stale
                    ? stale.version()
                    : query.version();
            return new Rechecked(version, partition, leader, change);
          }
          return Signal.NOTHING;
        });
  }

  private Behavior<Event> onRechecked(Rechecked event) {
    ClusterMap present = maps.get();
    MappedPartition partition = event.partition();
    MoveStep.Change change = event.change();
    if (present.version() >= event.version() && MoveStep.isStillOpen(present, partition)) {
      ask(
          partition.id(),
          event.leader(),
          replyTo ->
              new ChangeMembers(
                  change.expectedIndex(), change.voters(), change.learners(), replyTo),
          (MembersResult result) ->
              result instanceof MembersResult.Refused refused
                  ? new Refused(partition, refused.reason())
                  : Signal.NOTHING);
    }
    return this;
  }

  private Behavior<Event> onRefused(Refused event) {
    planning.waits(event.partition().move().orElseThrow(), PlanWait.of(event.reason()));
    if (attempt(event.partition().id()).isNew(event.reason())) {
      report(Level.WARN, event.partition().id() + " cannot move: " + event.reason());
    }
    return this;
  }

  /** Asks the replica of the system partition on this node, if it has one. */
  private <T> void askSystem(
      ClusterMap map,
      org.apache.pekko.japi.function.Function<ActorRef<T>, RaftPartition.Command> question,
      Function<T, Event> answered) {
    MappedReplica mine = map.system().replicaOn(self);
    if (mine != null) {
      ask(ClusterMap.SYSTEM, mine, question, answered);
    }
  }

  /** Asks a replica. One that does not answer in time is asked again, or another one. */
  private <T> void ask(
      PartitionId partition,
      MappedReplica replica,
      org.apache.pekko.japi.function.Function<ActorRef<T>, RaftPartition.Command> question,
      Function<T, Event> answered) {
    replicas
        .find(partition, replica)
        .ifPresent(
            actor ->
                getContext()
                    .pipeToSelf(
                        DirectAsk.<RaftPartition.Command, T>stage(
                            actor, question, PATIENCE, getContext().getSystem()),
                        (answer, failure) ->
                            answer == null ? Signal.NOTHING : answered.apply(answer)));
  }
}
