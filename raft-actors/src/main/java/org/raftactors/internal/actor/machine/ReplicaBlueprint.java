package org.raftactors.internal.actor.machine;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.Codecs;
import org.raftactors.LogStore;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachineFactory;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.reshape.ReshapeWatch;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;

/**
 * All that it takes to make a replica, as often as needed: nothing in it belongs to one
 * incarnation.
 *
 * @param settings of the partition
 * @param spec which replica it is
 * @param codecs of the state machine
 * @param factory makes state machines
 * @param logStore the storage behind the journal
 * @param environment clock and randomness
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public record ReplicaBlueprint<C, Q, R>(
    PartitionSettings settings,
    ReplicaSpec spec,
    Codecs<C, Q, R> codecs,
    StateMachineFactory<C, Q, R> factory,
    LogStore logStore,
    ReplicaEnvironment environment) {

  public SnapshotLimits limits(ActorSystem<?> system) {
    return environment.limits().apply(system);
  }

  /** Base of a log without events. Only a birth lets the child of a split begin with members. */
  public SnapshotBase firstBase() {
    return birth()
        .map(birth -> birth.seed().header().base())
        .orElseGet(
            () ->
                new SnapshotBase(
                    spec.founding() ? spec.beginning() : LogPosition.ZERO,
                    new Configuration(spec.initialVoters(), spec.initialLearners())));
  }

  public Optional<Birth> birth() {
    return node().birth();
  }

  public ReshapeWatch reshapeWatch() {
    return node().reshapeWatch();
  }

  /** Name of the replica in logs and errors. */
  public String label() {
    return spec.partition() + "/" + spec.self();
  }

  /** Returns the node on which the replica runs. */
  public ReplicaNode node() {
    return environment.lookup().node();
  }
}
