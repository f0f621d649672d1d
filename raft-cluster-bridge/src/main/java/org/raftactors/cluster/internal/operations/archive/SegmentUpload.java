package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.backup.FixedKey;

/**
 * The attempts to store one segment, which leave one object. After a failure, the object is read
 * before another is uploaded. It is not simply deleted, because it may be whole, and the next
 * archiver may have continued from it. Belongs to one thread.
 */
final class SegmentUpload {

  /** An object is given up after it was listed and unreadable so often, which takes minutes. */
  private static final int MOST_READS = 10;

  private final Archive archive;
  private @Nullable Segment uploaded;
  private int reads;

  SegmentUpload(Archive archive) {
    this.archive = archive;
  }

  /** Makes the next attempt, with a new segment if none is there yet. Returns the stored name. */
  SegmentName attempt(Supplier<Segment> fresh, LongConsumer bytes) throws IOException {
    Segment segment = uploaded;
    if (segment == null || !isWhole(segment.table().name())) {
      segment = fresh.get();
      uploaded = segment;
      reads = 0;
      bytes.accept(archive.write(segment));
    }
    return segment.table().name();
  }

  /** Deletes an object that is of no use, and throws if that is not known yet. */
  private boolean isWhole(SegmentName name) throws IOException {
    try {
      var unused = archive.segment(name);
      return true;
    } catch (IOException | RuntimeException e) {
      if (!(e instanceof DamagedObjectException)
          && FixedKey.isListed(archive.store(), archive.cluster() + "." + name)
          && ++reads < MOST_READS) {
        throw e;
      }
    }
    try {
      archive.delete(name);
    } catch (IOException | RuntimeException e) {
      // The points must go on in a store that forbids deletions. Pruning retries, and reports.
    }
    return false;
  }
}
