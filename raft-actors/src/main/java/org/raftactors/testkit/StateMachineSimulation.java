package org.raftactors.testkit;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.StateMachine;
import org.raftactors.testkit.internal.actors.OfflineStorage;
import org.raftactors.testkit.internal.actors.Plan;
import org.raftactors.testkit.internal.actors.Races;
import org.raftactors.testkit.internal.actors.Run;
import org.raftactors.testkit.internal.actors.SimulatedStorage;
import org.raftactors.testkit.internal.actors.SimulatedSystem;
import org.raftactors.testkit.linearizability.SequentialModel;

/**
 * Runs a state machine in a partition of real replicas, the same actors as in production, with a
 * simulated network, disks, clocks and processes around them. Time is virtual and one thread does
 * everything, in an order that the seed decides: the same seed does the same again.
 *
 * <p>Each command of the load must come back from its codec as it was. The library's own promises
 * are always checked, too: all replicas apply the same log, in order and once; no answer is untrue,
 * twice or out of order; no replica stops for good; and once all faults are over, the partition
 * comes to rest. What a state machine adds is checked on demand.
 *
 * <p>The clients follow the leader and retry rejected operations, but never a plain proposal with
 * an unknown outcome. A failure names its check. These checks are always on:
 *
 * <ul>
 *   <li>{@code commandsComeBack}: a command differs from the original after being encoded and
 *       decoded.
 *   <li>{@code sameLog}, {@code appliedOnceInOrder}: replicas apply different commands, or apply a
 *       command twice, never or out of order, also after a snapshot was restored.
 *   <li>{@code trueAnswers}, {@code oneAnswer}: something is answered that was not applied, a
 *       rejected command was applied, or a request gets two answers, or none from a live process.
 *   <li>{@code linearizable}: an operation takes effect before another operation that had ended
 *       before it began.
 *   <li>{@code staleReads}: a stale read is older than its bound.
 *   <li>{@code oneStateMachine}: an instance is used after {@code close()}, or is created while the
 *       previous instance is in use, or two calls run at the same time.
 *   <li>{@code noReplicaFails}: a state machine throws, an invariant is violated, no fault explains
 *       a crash, or a replica reports a hang although no call was long.
 *   <li>{@code liveness}: the partition or its clients do not recover once all faults are over.
 *   <li>{@code repeatable}: a thread outside the simulation takes part.
 * </ul>
 *
 * <p>Before it reports a failure, the simulation tries up to sixty smaller runs of the same seed,
 * with fewer operations and faults. If a second run of the seed does not fail, the message says so.
 * The state machine then depends on something outside the simulation, such as identity hash codes.
 *
 * <p>The replicas log the injected faults. With Logback, only a failing run prints their last 100
 * warnings and errors. With another backend, switch off the loggers {@code org.raftactors.actor},
 * {@code org.raftactors.internal}, {@code org.raftactors.state}, {@code
 * org.apache.pekko.persistence.typed} and {@code org.apache.pekko.actor.SupervisorStrategy}.
 *
 * <p>{@code DiskSimulation.recording} describes how a simulation that records differs from this.
 *
 * <p>The simulation finds uses of the wall clock and of other random numbers, but no difference
 * that does not occur within one JVM and a few milliseconds. Examples are the iteration order of
 * {@code Set.of} and of hashed collections, times that are rounded to seconds, and differences
 * between releases or machines.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 * @param <M> the state machine
 */
public final class StateMachineSimulation<C, Q, R, M extends StateMachine<C, Q, R>> {

  private final Codecs<C, Q, R> codecs;
  private final Supplier<Supplier<M>> machines;
  private final LoadGenerator<C, Q> load;
  private @Nullable LongFunction<? extends SimulatedStorage<C, Q, R>> storages;
  private int replicas = 3;
  private int clients = 4;
  private int operations = 100;
  private Set<Fault> faults = EnumSet.allOf(Fault.class);
  private Set<Feature> features = Set.of();
  private boolean snapshots = true;
  private boolean replicasAgree;
  private boolean deterministicApply;
  private boolean snapshotRoundTrip;
  private @Nullable Function<? super M, ?> digest;
  private @Nullable SequentialModel<?, Operation<C, Q>, R> model;
  private Plan.@Nullable Keys<C, Q> keys;
  private BiConsumer<M, List<C>> atRest = (machine, commands) -> {};
  private Plan.Prefix first = Plan.Prefix.ALL;
  private long firstSeed = 1;
  private long seeds = 100;

  private StateMachineSimulation(
      Codecs<C, Q, R> codecs, Supplier<Supplier<M>> machines, LoadGenerator<C, Q> load) {
    this.codecs = codecs;
    this.machines = machines;
    this.load = load;
  }

  /**
   * A simulation of three replicas, with all faults and no check of the state machine yet.
   *
   * @param codecs of the state machine
   * @param machines makes fresh, empty ones
   * @param load makes what the clients do
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @param <M> the state machine
   * @return a simulation to be refined and run
   */
  public static <C, Q, R, M extends StateMachine<C, Q, R>> StateMachineSimulation<C, Q, R, M> of(
      Codecs<C, Q, R> codecs, Supplier<M> machines, LoadGenerator<C, Q> load) {
    return new StateMachineSimulation<>(codecs, () -> machines, load);
  }

  /**
   * The same for a state machine with durable storage of its own, which says by {@link
   * StateMachine#durableIndex()} how far it has got. Each replica has one storage for the whole of
   * a run, and makes its state machine over it at every start. What the storage loses when a
   * process is killed, it has to lose by itself: a state machine is not told of its end.
   *
   * <p>The simulation sometimes pauses {@link StateMachine#restore} while its replica crashes and
   * restarts, so that method must not hold a lock that other replicas need.
   *
   * @param codecs of the state machine
   * @param storages makes empty ones
   * @param machines makes state machines that find what is stored
   * @param load makes what the clients do
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @param <S> the storage
   * @param <M> the state machine
   * @return a simulation to be refined and run
   */
  public static <C, Q, R, S, M extends StateMachine<C, Q, R>>
      StateMachineSimulation<C, Q, R, M> withStorage(
          Codecs<C, Q, R> codecs,
          Supplier<S> storages,
          Function<S, M> machines,
          LoadGenerator<C, Q> load) {
    return new StateMachineSimulation<>(
        codecs,
        () -> {
          S storage = storages.get();
          return () -> machines.apply(storage);
        },
        load);
  }

  /**
   * The same for state machines whose factory keeps the state of all replicas of a node in one
   * storage. Each node has one storage for the whole of a run, which is told of the node's starts,
   * stops and crashes, and fails as a part of {@link Fault#FAILING_DISKS}. A replica may then
   * restart because of a {@link org.raftactors.StorageFailure}.
   *
   * <p>Each fresh instance of a check gets a storage without faults. {@link #splitsAndMerges} keeps
   * all parts in one storage, and restarts it now and then. The instances that a digest is given
   * may be wrappers, so a digest must use {@link StateMachine#query}.
   *
   * @param codecs of the state machine
   * @param storages makes an empty storage from a seed
   * @param load makes what the clients do
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a simulation to be refined and run
   */
  @InternalApi
  public static <C, Q, R> StateMachineSimulation<C, Q, R, StateMachine<C, Q, R>> withNodeStorage(
      Codecs<C, Q, R> codecs,
      LongFunction<? extends SimulatedStorage<C, Q, R>> storages,
      LoadGenerator<C, Q> load) {
    StateMachineSimulation<C, Q, R, StateMachine<C, Q, R>> simulation =
        of(codecs, () -> new OfflineStorage<>(storages.apply(0), codecs).create(), load);
    simulation.storages = storages;
    return simulation;
  }

  /**
   * Sets the size of the partition, instead of 3.
   *
   * @param number of replicas, from 1 to 9
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> replicas(int number) {
    replicas = inRange("replicas", number, 1, SimulatedSystem.MAX_NODES);
    return this;
  }

  /**
   * Sets how many clients work at the same time, instead of 4.
   *
   * @param number of clients, from 1 to 100
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> clients(int number) {
    clients = inRange("clients", number, 1, 100);
    return this;
  }

  /**
   * Sets how many operations the clients of a run do together, instead of 100.
   *
   * @param number of operations, from 1 to 100,000
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> operations(int number) {
    operations = inRange("operations", number, 1, 100_000);
    return this;
  }

  /**
   * Sets what can go wrong, instead of everything.
   *
   * @param kinds of faults, perhaps none
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> faults(Fault... kinds) {
    faults = EnumSet.noneOf(Fault.class);
    faults.addAll(List.of(kinds));
    return this;
  }

  /**
   * Takes kinds of faults out.
   *
   * @param kinds of faults that do not happen
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> without(Fault... kinds) {
    faults = EnumSet.copyOf(faults);
    faults.removeAll(List.of(kinds));
    return this;
  }

  /**
   * Sets what the clients use, instead of plain proposals and reads alone. If some of the features
   * carry commands, each command goes by one of these, and none ends as unknown.
   *
   * <p>With a single seed, a counter in the state then equals {@link SimulationReport#committed()}.
   * The simulation uses neither type names nor atomic batches. The features add these checks:
   *
   * <ul>
   *   <li>{@code exactlyOnce}: a command of a session or with a request id is applied twice, or a
   *       command of a session overtakes another.
   *   <li>{@code trueAnswers}: the command of a ticket or timer is applied twice, or despite a
   *       rollback, an expiry or a cancellation.
   *   <li>{@code linearizable}: a lease read misses a write, also at a leader that is cut off or
   *       was paused.
   *   <li>{@code tokenReads}: an answer is older than the token of its read.
   *   <li>{@code streams}: a stream gets anything but the applied commands in order, or a gap
   *       without a signal.
   *   <li>{@code liveness}: a timer never fires, or a request, a timer or a fault does not wake a
   *       sleeping partition.
   * </ul>
   *
   * @param used the features, such as {@code Feature.values()}
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> using(Feature... used) {
    features = Set.copyOf(List.of(used));
    return this;
  }

  /**
   * Has the replicas take no snapshots, for a state machine that has none yet. Otherwise those of
   * most runs, drawn by the seed, take one every few entries, keep hardly any log behind it, and
   * send it to those that are behind: what the state machine restores then is compared like
   * everything else.
   *
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> withoutSnapshots() {
    snapshots = false;
    return this;
  }

  /**
   * Does only the beginning of each run, at the pace of the whole: what a failure says that
   * suffices to see it again.
   *
   * @param firstOperations number of operations that are done
   * @param firstFaults number of faults that are injected, not counting those of single messages
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> onlyFirst(int firstOperations, int firstFaults) {
    first =
        new Plan.Prefix(
            inRange("operations", firstOperations, 0, Integer.MAX_VALUE),
            inRange("faults", firstFaults, 0, Integer.MAX_VALUE));
    return this;
  }

  /**
   * Checks what the clients saw against a model that knows nothing of the state machine. (That no
   * answer is out of order, given what the replicas applied, is always checked.) Model results must
   * not be null.
   *
   * @param sequentialModel specification of the state machine
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> linearizable(
      SequentialModel<?, Operation<C, Q>, R> sequentialModel) {
    model = sequentialModel;
    return this;
  }

  /**
   * Checks that the states of all replicas are the same at the end: that each gives the same answer
   * to every query of the load.
   *
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> replicasAgree() {
    replicasAgree = true;
    return this;
  }

  /**
   * The same, and that a digest of the states is equal, for what no query shows.
   *
   * @param stateDigest something with {@code equals} and a telling text, such as a copy of a map
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> replicasAgree(Function<? super M, ?> stateDigest) {
    digest = stateDigest;
    return replicasAgree();
  }

  /**
   * Adds a check of the state at the end of each run, when all faults are over and all messages
   * between keys have been delivered. A ledger can check its sum here.
   *
   * @param check gets the state machine of a replica, which it may only query, and the commands of
   *     clients that were applied, in their order. It throws if the state is wrong. Compute what it
   *     expects from these commands, since faults and the search for the smallest failing run leave
   *     commands out
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> atRest(BiConsumer<? super M, ? super List<C>> check) {
    atRest = atRest.andThen(check);
    return this;
  }

  /**
   * Checks that the same commands have the same results on every replica, after every restart, and
   * once more at the end in a fresh instance, which must also answer the same queries the same way
   * and end in the same state. Compared are the bytes of the result codec.
   *
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> deterministicApply() {
    deterministicApply = true;
    return this;
  }

  /**
   * Checks that a snapshot is the whole state and nothing else. Whenever a replica restores one, it
   * must have the same answers to all queries of the load, and the same digest, as a fresh instance
   * that has applied all commands up to there. And at the end, at two positions of the log, a view
   * of a fresh instance is taken, which then goes on applying before the view is written; another
   * fresh instance restores what was written, and must from there on have the same results, and at
   * the end the same answers and the same digest as the replicas.
   *
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> snapshotRoundTrip() {
    snapshotRoundTrip = true;
    return this;
  }

  /**
   * Checks {@link StateMachine#split} and {@link StateMachine#merge}. At the end of a run its log
   * is applied once more, while the state is split and merged at random points and boundaries. Each
   * command goes to the part that owns its key, and must have the result that it had. Each part
   * must have the answers and the digest of an instance that has applied the commands of its keys
   * alone. {@link org.raftactors.ApplyContext#owns} tells the keys of the part there, and is true
   * for all keys in the run itself.
   *
   * <p>The state has up to four parts, with boundaries at and just after the load's keys. The
   * failure names the mistake, such as {@code split forgets state that should move} for a second
   * collection that is not divided, or {@code a result depends on the commands of other keys} for a
   * counter that all keys share. With a state on the heap, a command that changes a second key is
   * named as the cause only if a query of the load shows the change. Otherwise the failure blames
   * the split or the merge.
   *
   * <p>Commands keep their original index and range generation in this check. It therefore does not
   * find a state machine that wrongly expects the index to keep growing from a parent to its child.
   *
   * @param keyOfCommand gives the key that a command is proposed with
   * @param keyOfQuery gives the key that a query is read with
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> splitsAndMerges(
      Function<? super C, String> keyOfCommand, Function<? super Q, String> keyOfQuery) {
    keys = new Plan.Keys<>(keyOfCommand, keyOfQuery);
    return this;
  }

  /**
   * Does the same as {@link #splitsAndMerges(Function, Function)} with the keys that the codecs
   * name. A run fails unless {@link Codecs#withKeys(Function, Function)} has named both kinds.
   *
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> splitsAndMerges() {
    return splitsAndMerges(
        command -> codecs.keyOfCommand(command).orElseThrow(StateMachineSimulation::withoutKeys),
        query -> codecs.keyOfQuery(query).orElseThrow(StateMachineSimulation::withoutKeys));
  }

  private static IllegalStateException withoutKeys() {
    return new IllegalStateException(
        "splitsAndMerges() needs codecs that name the keys of commands and queries: call"
            + " Codecs.withKeys, or give both functions to splitsAndMerges");
  }

  /**
   * Runs a single seed: to see a failure again.
   *
   * @param seed of the run
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> seed(long seed) {
    return seeds(seed, 1);
  }

  /**
   * Sets which seeds to run, instead of 1 to 100.
   *
   * @param first seed
   * @param number of seeds, from 1
   * @return this
   */
  public StateMachineSimulation<C, Q, R, M> seeds(long first, int number) {
    firstSeed = first;
    seeds = inRange("seeds", number, 1, Integer.MAX_VALUE);
    return this;
  }

  private static int inRange(String what, int number, int min, int max) {
    if (number < min || number > max) {
      throw new IllegalArgumentException(
          what + " = " + number + ": must be from " + min + " to " + max);
    }
    return number;
  }

  /**
   * Runs all seeds, one after the other, on this thread.
   *
   * @return figures of all runs together
   * @throws SimulationFailure at the first seed that violates a check
   */
  public SimulationReport run() {
    Plan<C, Q, R, M> plan =
        new Plan<>(
            codecs,
            machines,
            replicas,
            clients,
            operations,
            load,
            Set.copyOf(faults),
            snapshots,
            replicasAgree,
            deterministicApply,
            snapshotRoundTrip,
            digest,
            model,
            first,
            features,
            keys,
            storages,
            atRest);
    Races.search(plan, firstSeed, seeds);
    SimulationReport sum = SimulationReport.EMPTY;
    try (SimulatedSystem system = SimulatedSystem.start()) {
      Run.RunResult last = null;
      for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
        last = Run.execute(system, plan, seed);
        sum = sum.plus(last);
      }
      return last == null ? sum : sum.withTrace(last.trace().lines());
    }
  }
}
