package org.raftactors.journal.internal.machine;

import java.time.Instant;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.raftactors.Codec;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/**
 * A gap lies between the clock that a restore or a recovery has left a partition with, and the
 * partition's first stamp in the new cluster. An offset in a gap of its own slice belongs to an
 * undone change. Each slice keeps its gaps, so they survive splits, merges and further restores.
 */
final class Gaps {

  private record Gap(long after, long before) {
    static final Codec<Gap> CODEC =
        In.codec(
            "a gap of the stamps",
            (gap, out) -> out.number(gap.after).number(gap.before),
            in -> new Gap(in.number(), in.number()));
  }

  private Gaps() {}

  static Answer note(String cluster, DiskState state, Instant logTime) {
    Gap gap = new Gap(Stamps.clock(state), Stamps.next(state, logTime));
    BitSet owned = new BitSet();
    IntStream.range(0, Slices.COUNT).filter(s -> state.owns(Slices.key(s))).forEach(owned::set);
    owned.stream()
        .mapToObj(slice -> state.of(Slices.key(slice)))
        .filter(rows -> rows.get(Names.gap(cluster), Gap.CODEC).isEmpty())
        .forEach(rows -> rows.put(Names.gap(cluster), Gap.CODEC, gap));
    return new Answer.Clock(gap.before, owned);
  }

  static Answer find(Query.FindGaps query, DiskState state) {
    BitSet found = new BitSet();
    for (int slice : query.slices().stream().toArray()) {
      Rows rows = state.of(Slices.key(slice));
      rows.scan(
          Names.allGaps(),
          row -> {
            Gap gap = row.value(Gap.CODEC);
            found.set(slice, gap.after < query.stamp() && query.stamp() < gap.before);
            return !found.get(slice);
          });
    }
    return new Answer.Clock(Stamps.clock(state), found);
  }
}
