package org.raftactors.state.internal.rows;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.post.CheckpointStore;
import org.raftactors.state.internal.storage.Reader;

/**
 * The results that one replica keeps for retries, and its checkpoint. Their changes are written
 * with its record.
 */
final class ResultRows implements CheckpointStore {

  /** What a change takes on the heap in addition to its result. */
  private static final int OVERHEAD = 80;

  /** The checkpoint is stored as the result of this index, which no entry has. */
  private static final long CHECKPOINT = 0;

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

  private boolean checkpointChanged;
  private byte @Nullable [] nextCheckpoint;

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
                      .filter(index -> index != CHECKPOINT)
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

  @Override
  public byte @Nullable [] checkpoint() {
    return checkpointChanged ? nextCheckpoint : get(CHECKPOINT);
  }

  @Override
  public void replaceCheckpoint(byte @Nullable [] checkpoint) {
    checkpointChanged = true;
    nextCheckpoint = checkpoint;
  }

  boolean checkpointChanged() {
    return checkpointChanged;
  }

  void moveCheckpointTo(Write write) {
    if (nextCheckpoint != null
        && access.catalog().database().hasRoomForOptional(1, nextCheckpoint.length)) {
      write.put(Layout.result(prefix, CHECKPOINT), nextCheckpoint);
    } else if (checkpointChanged) {
      write.delete(Layout.result(prefix, CHECKPOINT));
    }
    checkpointChanged = false;
    nextCheckpoint = null;
  }

  long bytes() {
    return bytes + (nextCheckpoint == null ? 0 : nextCheckpoint.length);
  }

  boolean hasChanges() {
    return checkpointChanged || !added.isEmpty() || mayDelete();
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
        && access
            .catalog()
            .database()
            .hasRoomForOptional(deleted.size(), prefix.length + Long.BYTES);
  }
}
