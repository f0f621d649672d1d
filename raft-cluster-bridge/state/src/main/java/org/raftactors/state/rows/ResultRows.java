package org.raftactors.state.rows;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ResultStore;
import org.raftactors.state.storage.Reader;

/** The results that one replica keeps for retries. Their changes are written with its record. */
final class ResultRows implements ResultStore {

  /** What a change takes on the heap in addition to its result. */
  private static final int OVERHEAD = 80;

  private final Access access;
  private final byte[] prefix;
  private final Map<Long, byte[]> added = new TreeMap<>();

  /**
   * Deletions wait here while the disk is short of room, since one entry can expire all results. If
   * a restart loses them, the replica deletes these results again with its first batch.
   */
  private final Set<Long> deleted = new TreeSet<>();

  /** The memory of the changes since the last write. */
  private long bytes;

  ResultRows(Access access, String replica) {
    this.access = access;
    this.prefix = Layout.results(replica);
  }

  @Override
  public long[] indexes() {
    return access.get(
        () -> {
          LongStream.Builder found = LongStream.builder();
          try (Reader.Cursor results =
              access.catalog().database().cursor(prefix, Layout.afterResults(prefix), false)) {
            while (results.next()) {
              found.add(Layout.indexOfResult(results.key()));
            }
          }
          return LongStream.concat(
                  found
                      .build()
                      .filter(index -> !deleted.contains(index) && !added.containsKey(index)),
                  added.keySet().stream().mapToLong(Long::longValue))
              .toArray();
        });
  }

  @Override
  public byte @Nullable [] get(long index) {
    return access.<byte @Nullable []>get(
        () ->
            deleted.contains(index) || added.containsKey(index)
                ? added.get(index)
                : access.catalog().database().get(Layout.result(prefix, index)));
  }

  @Override
  public void put(long index, byte[] result) {
    deleted.remove(index);
    added.put(index, result);
    bytes += (long) OVERHEAD + result.length;
  }

  @Override
  public void delete(long index) {
    added.remove(index);
    deleted.add(index);
    bytes += OVERHEAD;
  }

  long bytes() {
    return bytes;
  }

  boolean hasChanges() {
    return !added.isEmpty() || mayDelete();
  }

  void moveChangesTo(Write write) {
    if (mayDelete()) {
      deleted.forEach(index -> write.delete(Layout.result(prefix, index)));
      deleted.clear();
    }
    added.forEach((index, result) -> write.put(Layout.result(prefix, index), result));
    added.clear();
    bytes = 0;
  }

  private boolean mayDelete() {
    return !deleted.isEmpty()
        && access.catalog().database().hasRoomToDelete(deleted.size(), prefix.length + Long.BYTES);
  }
}
