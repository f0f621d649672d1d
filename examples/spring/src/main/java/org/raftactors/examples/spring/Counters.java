package org.raftactors.examples.spring;

import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;

/** Named counters. A command adds one, a query reads. */
final class Counters implements DiskMachine<Counters.Increment, String, Long> {

  record Increment(String name) {}

  static final Codecs<Increment, String, Long> CODECS =
      Codecs.of(Increment.class, String.class, Long.class).withKeys(Increment::name, name -> name);

  @Override
  public Long apply(ApplyContext context, Increment increment, DiskState state) {
    long count = query(increment.name(), state) + 1;
    state.of(increment.name()).put("count", Long.class, count);
    return count;
  }

  @Override
  public Long query(String name, DiskState state) {
    return state.of(name).get("count", Long.class).orElse(0L);
  }
}
