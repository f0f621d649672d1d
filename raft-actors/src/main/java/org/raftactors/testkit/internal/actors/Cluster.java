package org.raftactors.testkit.internal.actors;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionSettings;
import org.raftactors.StateMachine;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.applying.PathChoice;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.testkit.Fault;
import org.raftactors.testkit.Feature;

/** The nodes of a run, and what they share. */
final class Cluster<C, Q, R, M extends StateMachine<C, Q, R>> {

  private static final long CONNECT_NANOS = 20_000_000;
  private static final long TRAVEL_NANOS = 5_000_000;
  private static final long LATE_NANOS = 10_000_000_000L;
  private static final double MAX_DRIFT = 0.05;

  private final SimulatedSystem system;
  private final Plan<C, Q, R, M> plan;
  private final Network network;
  private final Trace trace;
  private final Findings findings;
  private final Config config;
  private final AppliedLog log;

  /** The time at which the first replica has applied each index. */
  final Map<Long, Long> appliedAt = new HashMap<>();

  private final States<C, Q, R, M> states;
  private final Staleness staleness;
  private final SleepWatches sleepWatches;
  private final UnreliableCalls calls;
  private final List<Node<C, Q, R, M>> nodes = new ArrayList<>();
  private final RandomGenerator random;
  private final RandomGenerator machines;
  private final long stallNanos;
  private final long keptResultsBytes;
  private boolean storageKeepsResults;
  private boolean calm;
  private long starts;
  private long restored;

  Cluster(
      SimulatedSystem system,
      Plan<C, Q, R, M> plan,
      Randoms randoms,
      Conditions conditions,
      Load<C, Q> load,
      Trace trace,
      Findings findings) {
    this.system = system;
    this.plan = plan;
    this.trace = trace;
    this.findings = findings;
    this.random = randoms.of("cluster");
    this.machines = randoms.of("calls of state machines");
    this.stallNanos = conditions.stallNanos();
    PathChoice.get(Adapter.toTyped(system.classic())).set(randoms.of("paths")::nextBoolean);
    this.network = new Network(system, randoms.of("network"), conditions, trace);
    this.config =
        ConfigFactory.parseString(settings(plan, conditions, load, randoms.of("features")))
            .withFallback(system.classic().settings().config());
    PartitionSettings settings = PartitionSettings.of(config);
    this.keptResultsBytes = settings.keptResultsBytes();
    boolean slow = stallNanos > 0;
    this.staleness =
        new Staleness(findings, settings.core().electionTimeoutMax(), conditions.maxDelayNanos());
    this.log =
        new AppliedLog(
            findings,
            plan.deterministicApply(),
            index -> {
              staleness.applied(index, system.loop().now());
              appliedAt.put(index, system.loop().now());
            });
    this.states = new States<>(plan, load.questionsToCompare(plan), log, findings);
    this.sleepWatches = new SleepWatches(this, randoms.of("sleep"));
    this.calls =
        new UnreliableCalls(
            system.loop(), randoms.of("calls"), plan.codecs().command(), trace, findings);
    CallSource handlers = plan.calls();
    if (handlers != null) {
      handlers.renewCalls(calls::around);
    }
    List<ReplicaId> ids =
        LongStream.rangeClosed(1, plan.replicas()).mapToObj(ReplicaId::new).toList();
    for (ReplicaId id : ids) {
      double drift = (random.nextDouble() * 2 - 1) * MAX_DRIFT;
      NodeClock clock = new NodeClock(system.loop(), conditions.has(Fault.CLOCKS) ? 1 + drift : 1);
      nodes.add(
          new Node<>(
              id.value(),
              this,
              ids,
              slow ? withThreadsForMachines(id.value()) : settings,
              clock,
              randoms.of("elections " + id.value()),
              storageOf(id.value(), randoms)));
    }
  }

  private @Nullable NodeStorage<C, Q, R> storageOf(long node, Randoms randoms) {
    var storages = plan.storages();
    if (storages == null) {
      return null;
    }
    long seed = randoms.of("storage " + node).nextLong();
    return new NodeStorage<>(storages.apply(seed), node, system.loop(), findings);
  }

  private static String settings(
      Plan<?, ?, ?, ?> plan, Conditions conditions, Load<?, ?> load, RandomGenerator random) {
    boolean hosted = !ExactlyOnceClient.waysOf(plan).isEmpty();
    boolean maySend = plan.storages() != null;
    return String.join(
        "\n",
        conditions.settings(
            load.largestCommand() + (hosted ? ExactlyOnceClient.OVERHEAD_BYTES : 0)),
        "raft-actors.partition {",
        maySend ? "max-entry-bytes = " + (load.largestCommand() + 2 * Letter.MAX_WEIGHT) : "",
        "lease-reads = " + plan.uses(Feature.LEASE_READS),
        random.nextInt(4) == 0 ? "kept-results-bytes = 300" : "",
        "}");
  }

  private PartitionSettings withThreadsForMachines(long node) {
    String dispatcher = SimulatedSystem.machines(node);
    return PartitionSettings.of(
        ConfigFactory.parseMap(Map.of("raft-actors.partition.state-machine-dispatcher", dispatcher))
            .withFallback(config));
  }

  /** The calls into the state machines of a new process. */
  MachineCalls callsOf(Node<C, Q, R, M> node) {
    MachineCalls made =
        new MachineCalls(
            "r" + node.id(),
            system.loop(),
            machines,
            stallNanos,
            () ->
                node.parent() != null && nodes.size() > 2 && nodes.stream().noneMatch(Node::hangs),
            trace,
            findings);
    if (calm) {
      made.calm();
    }
    return made;
  }

  /** Carries a message between a replica and a client that can bear its loss. */
  void carry(RandomGenerator chance, Runnable arrival) {
    if (!strikes(Fault.LOST_MESSAGES, chance)) {
      long most = strikes(Fault.REORDERED_MESSAGES, chance) ? LATE_NANOS : TRAVEL_NANOS;
      system.loop().after(Randoms.skewed(chance, 0, most), arrival);
    }
  }

  /** Draws if a client meets a fault. */
  boolean strikes(Fault fault, RandomGenerator chance) {
    return chance.nextInt(10) == 0 && !calm && plan.has(fault);
  }

  /** From now on no call of a state machine blocks, but for one that hangs. */
  void calm() {
    calm = true;
    nodes.forEach(Node::calm);
    calls.calm();
  }

  void storageKeepsResults() {
    storageKeepsResults = true;
  }

  /**
   * Tells whether a retry may lack its result. The node's budget depends on the heap of the test.
   */
  boolean mayLoseResults() {
    return (plan.storages() != null && !storageKeepsResults)
        || log.costOfNamedResults() > Math.min(keptResultsBytes, 1 << 20);
  }

  SimulatedSystem system() {
    return system;
  }

  Plan<C, Q, R, M> plan() {
    return plan;
  }

  Network network() {
    return network;
  }

  Trace trace() {
    return trace;
  }

  Findings findings() {
    return findings;
  }

  AppliedLog log() {
    return log;
  }

  /** The configuration of the processes. */
  Config config() {
    return config;
  }

  States<C, Q, R, M> states() {
    return states;
  }

  SleepWatches sleepWatches() {
    return sleepWatches;
  }

  /** The calls to other systems. */
  UnreliableCalls calls() {
    return calls;
  }

  Staleness staleness() {
    return staleness;
  }

  List<Node<C, Q, R, M>> nodes() {
    return nodes;
  }

  /** An incarnation of a replica has begun. */
  void started() {
    starts++;
  }

  /** A replica has taken over a state from a snapshot. */
  void restored(String who, M machine, long index) {
    restored++;
    states.restored(who, machine, index);
  }

  /** The number of states taken over. */
  long restored() {
    return restored;
  }

  /** The number of starts of replicas after their first. */
  long restarts() {
    return Math.max(0, starts - nodes.size());
  }

  void startAll() {
    nodes.forEach(this::start);
  }

  /** Starts a node; the others hear of it a bit later, each at its time. */
  void start(Node<C, Q, R, M> node) {
    node.start();
    for (Node<C, Q, R, M> other : nodes) {
      if (other != node) {
        system.loop().after(Randoms.between(random, 0, CONNECT_NANOS), () -> other.connect(node));
      }
    }
  }

  /** Ends everything. */
  void endAll() {
    nodes.forEach(node -> node.end(true));
    nodes.forEach(Node::unwind);
    states.closeAll();
    network.actors().forEach(system::stop);
  }
}
