package org.raftactors.internal.commands.archive;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The digests of one replica's writes that the archiver may ask for. Thread-safe, and not durable.
 *
 * <p>When a pause begins, no replica has applied more than the round's target, but none knows that
 * target yet. It is the replica's own log end, or a little later. So the replica keeps the digests
 * from its log end on, as far as its room goes.
 */
public final class RoundDigests {

  /** The heap that a batch takes beside its values, in longs. */
  private static final int OVERHEAD = 8;

  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Batch(long origin, long first, long[] values) {}

  private List<Batch> kept = List.of();
  private long keepFrom;
  private int room;
  private PointDigest last = PointDigest.NONE;
  private long lastIndex = Long.MAX_VALUE;
  private long begunAt;

  synchronized void beginRound(long logEnd, int longs) {
    kept = new ArrayList<>(List.of(new Batch(last.origin(), lastIndex, new long[] {last.value()})));
    keepFrom = logEnd;
    room = longs;
  }

  /**
   * Notes the digests up to an index.
   *
   * @param values the digest of a new state, or those before a batch and after each of its entries
   */
  public synchronized void applied(long origin, long index, long... values) {
    long first = index - Math.max(0, values.length - 2);
    if (last.origin() == 0 && values.length > 1) {
      begunAt = first;
    }
    if (index >= keepFrom && room > 0) {
      first = Math.max(first, keepFrom);
      int from = values.length - 1 - (int) (index - first);
      int to = Math.min(values.length, from + room);
      kept.add(new Batch(origin, first, Arrays.copyOfRange(values, from, to)));
      room -= to - from + OVERHEAD;
    }
    last = new PointDigest(origin, values[values.length - 1]);
    lastIndex = index;
  }

  /** Returns the digest after an entry that is applied, if it is still known. */
  public synchronized Optional<PointDigest> at(long index) {
    if (index >= lastIndex || index < begunAt) { // Once a digest has begun, each entry is noted.
      return Optional.of(index == lastIndex ? last : PointDigest.NONE);
    }
    return kept.stream()
        .filter(each -> index >= each.first && index - each.first < each.values.length)
        .findFirst()
        .map(each -> new PointDigest(each.origin, each.values[(int) (index - each.first)]));
  }
}
