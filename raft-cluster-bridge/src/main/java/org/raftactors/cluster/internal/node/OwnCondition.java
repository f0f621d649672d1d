package org.raftactors.cluster.internal.node;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.runtime.explain.SteeringFacts;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.cluster.internal.support.disk.NodeCondition;
import org.raftactors.cluster.internal.support.disk.OwnDisk;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStore;

/** Keeps the condition of this node current, for the node itself and for its hellos and reports. */
final class OwnCondition {

  private final ProcessEnvironment process;
  private final NodeState state;
  private final RocksDbStore store;
  private final OwnDisk disk;
  private NodeCondition announced = new NodeCondition(DiskVerdict.GOOD.name(), false);

  OwnCondition(ActorSystem<?> system, NodeState state, RocksDbStore store) {
    this.process = ProcessEnvironment.of(system);
    this.state = state;
    this.store = store;
    long electionTimeout =
        StorageSettings.partitionSettings(system.settings().config()).core().electionTimeoutMin();
    this.disk = new OwnDisk(electionTimeout, store.counters(), process.nanoTime());
    state.presence().conditions().measureBy(this::measure);
  }

  private synchronized NodeCondition measure() {
    OwnDisk.Reading reading =
        new OwnDisk.Reading(
            store.counters(),
            store.pressure(),
            store.whyUnavailable().isEmpty(),
            state.steering().own().flatMap(SteeringFacts::slowDisk).isPresent());
    NodeCondition condition =
        new NodeCondition(
            disk.judge(reading, process.nanoTime()).name(),
            state.isStopping() || state.stopped().isDone());
    state.presence().conditions().heard(state.presence().self(), Optional.of(condition));
    return condition;
  }

  /** Judges the node anew. Returns true if the other nodes should hear the result at once. */
  synchronized boolean tick() {
    NodeCondition before = announced;
    announced = measure();
    return !announced.equals(before);
  }

  /** Tells whether the node should write something, to find out how its idle disk is. */
  synchronized boolean needsWrite() {
    return disk.needsWrite();
  }
}
