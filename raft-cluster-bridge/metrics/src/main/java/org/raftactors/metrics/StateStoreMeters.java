package org.raftactors.metrics;

import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.ToLongFunction;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.StateStoreSample;
import org.raftactors.internal.support.monitoring.StateStoreSample.Condition;

/** Meters of the database that holds the rows of state machines. They are 0 if there is none. */
final class StateStoreMeters {

  private final Monitor monitor;
  private volatile Optional<StateStoreSample> sample;

  StateStoreMeters(Meters meters, Monitor monitor) {
    this.monitor = monitor;
    this.sample = monitor.stateStore();
    meters.gauge(
        "raft.state.store.disk.bytes",
        "Size of the state store's data files. This includes a damaged database while"
            + " it is kept",
        figure(StateStoreSample::diskBytes));
    meters.gauge(
        "raft.state.store.unflushed.bytes",
        "Memory of the write buffers, whose rows are not yet in data files",
        figure(StateStoreSample::unflushedBytes));
    meters.gauge(
        "raft.state.store.cache.bytes",
        "Memory that the cache uses, including the write buffers. A cache that the"
            + " application shares through RocksDbMemorySetup counts as a whole",
        figure(StateStoreSample::cacheBytes));
    meters.counter(
        "raft.state.store.cache.hits",
        "Reads of a block that the cache has served",
        figure(StateStoreSample::cacheHits));
    meters.counter(
        "raft.state.store.cache.misses",
        "Reads of a block from a data file",
        figure(StateStoreSample::cacheMisses));
    meters.counter(
        "raft.state.store.flushes",
        "Write buffers that were written to data files",
        figure(StateStoreSample::flushes));
    meters.counter(
        "raft.state.store.failures",
        "Times that the state store has failed, or could not be opened",
        figure(StateStoreSample::failures));
    for (Condition condition : List.of(Condition.FULL, Condition.DAMAGED, Condition.FAILING)) {
      meters.flag(
          "raft.state.store.trouble",
          "1 while the state store is in this condition",
          () -> sample.filter(latest -> latest.condition() == condition).isPresent(),
          "condition",
          Meters.label(condition));
    }
  }

  private DoubleSupplier figure(ToLongFunction<StateStoreSample> figure) {
    return () -> sample.map(figure::applyAsLong).orElse(0L);
  }

  void refresh() {
    sample = monitor.stateStore();
  }
}
