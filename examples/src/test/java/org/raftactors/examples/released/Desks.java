package org.raftactors.examples.released;

import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.examples.embedding.Tickets;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** A machine as users of release 0.3.0 have written it. It is never changed. */
final class Desks implements DiskMachine<Tickets.Take, Tickets.Last, Long> {
  private static final Codec<Long> NUMBER = CborCodec.of(Long.class);

  @Override
  public Long apply(ApplyContext context, Tickets.Take take, DiskState state) {
    Rows rows = state.of(take.desk());
    long number = rows.get("last", NUMBER).orElse(0L) + 1;
    rows.put("last", NUMBER, number);
    return number;
  }

  @Override
  public Long query(Tickets.Last last, DiskState state) {
    return state.of(last.desk()).get("last", NUMBER).orElse(0L);
  }
}
