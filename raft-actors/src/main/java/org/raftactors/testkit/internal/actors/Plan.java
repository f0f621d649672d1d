package org.raftactors.testkit.internal.actors;

import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.StateMachine;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.testkit.Fault;
import org.raftactors.testkit.Feature;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.linearizability.SequentialModel;

/**
 * A simulation to be run with any number of seeds.
 *
 * @param codecs of the state machine
 * @param machines makes, for each replica of a run, what makes its state machines: fresh ones, or
 *     such as find what the one before has stored
 * @param replicas number of replicas
 * @param clients number of clients that work at the same time
 * @param operations number of operations that all of them do together
 * @param load makes the operations
 * @param faults that may happen
 * @param snapshots true if replicas take snapshots
 * @param replicasAgree true if the replicas' states are compared at the end
 * @param deterministicApply true if results are compared between replicas and with a fresh instance
 * @param snapshotRoundTrip true if a snapshot is taken and restored at the end
 * @param digest gives the part of a state that is compared besides its answers, null for nothing
 * @param model specification that the answers to clients must fit, null for none
 * @param first the part of a run that is done at all
 * @param features that the clients use
 * @param keys of the operations if the state is split and merged at the end, else null
 * @param storages makes the storage of a node from a seed, which then makes the state machines of
 *     its replica; null if {@code machines} does
 * @param atRest checks the state at the end, and throws if it is wrong
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 * @param <M> the state machine
 */
public record Plan<C, Q, R, M extends StateMachine<C, Q, R>>(
    Codecs<C, Q, R> codecs,
    Supplier<Supplier<M>> machines,
    int replicas,
    int clients,
    int operations,
    LoadGenerator<C, Q> load,
    Set<Fault> faults,
    boolean snapshots,
    boolean replicasAgree,
    boolean deterministicApply,
    boolean snapshotRoundTrip,
    @Nullable Function<? super M, ?> digest,
    @Nullable SequentialModel<?, Operation<C, Q>, R> model,
    Prefix first,
    Set<Feature> features,
    @Nullable Keys<C, Q> keys,
    @Nullable LongFunction<? extends SimulatedStorage<C, Q, R>> storages,
    BiConsumer<M, List<C>> atRest) {

  /**
   * The keys by which a client would route the operations.
   *
   * @param ofCommand gives the key of a command
   * @param ofQuery gives the key of a query
   * @param <C> commands
   * @param <Q> queries
   */
  public record Keys<C, Q>(
      Function<? super C, String> ofCommand, Function<? super Q, String> ofQuery) {}

  /**
   * The beginning of a run. The pace, and what is drawn, are those of the whole run.
   *
   * @param operations number of operations that are done
   * @param faults number of faults that are injected; those of single messages do not count
   */
  public record Prefix(int operations, int faults) {

    /** All of it. */
    public static final Prefix ALL = new Prefix(Integer.MAX_VALUE, Integer.MAX_VALUE);
  }

  Plan<C, Q, R, M> with(Set<Fault> otherFaults, Prefix prefix) {
    return with(otherFaults, snapshots, prefix);
  }

  Plan<C, Q, R, M> withoutSnapshots() {
    return with(faults, false, first);
  }

  private Plan<C, Q, R, M> with(Set<Fault> otherFaults, boolean takesSnapshots, Prefix prefix) {
    return new Plan<>(
        codecs,
        machines,
        replicas,
        clients,
        operations,
        load,
        Set.copyOf(otherFaults),
        takesSnapshots,
        replicasAgree,
        deterministicApply,
        snapshotRoundTrip,
        digest,
        model,
        prefix,
        features,
        keys,
        storages,
        atRest);
  }

  /** Tells whether only the leader runs commands, and replicates their outcomes. */
  boolean records() {
    return storages instanceof Recorder.Factory factory && factory.records();
  }

  /** Returns null unless the state machine has handlers for calls. */
  @Nullable CallSource calls() {
    return storages instanceof CallSource source ? source : null;
  }

  boolean uses(Feature feature) {
    return features.contains(feature);
  }

  boolean has(Fault fault) {
    return faults.contains(fault);
  }
}
