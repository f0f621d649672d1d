package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.backup.VersionedStore;

/**
 * Writes the pointers of one archiver. In a {@link VersionedStore} it skips most of them, so that
 * each of the two objects gets fewer than 400 versions a day. It keeps nothing durable itself.
 */
final class PointerWriter {

  /** This is well below the age at which the quick check of the newest point fails. */
  private static final Duration INTERVAL = Duration.ofMinutes(2);

  private final Archive archive;
  private @Nullable Pointer written;
  private boolean wasRestorable;

  PointerWriter(Archive archive) {
    this.archive = archive;
  }

  /**
   * Writes a pointer if it is due. That of a full segment always is, so that pruning never deletes
   * the segment that the newest pointer names.
   *
   * @param gapMillis the time of the last loss; the quick check sees a loss and its end at once
   * @param isDemanded true if an operator or a stopping node has asked for a point
   */
  void offer(Pointer next, long gapMillis, boolean isDemanded) throws IOException {
    SegmentName segment = next.segment();
    boolean isRestorable = segment.isPoint() || gapMillis < next.pointMillis();
    boolean isUrgent =
        segment.isFull() || isRestorable != wasRestorable || (isDemanded && segment.isPoint());
    if (isUrgent || isDue(next) || !(archive.store() instanceof VersionedStore)) {
      written = null; // After a failure, the next pointer is due.
      next.write(archive);
      written = next;
      wasRestorable = isRestorable;
    }
  }

  /** The two objects take turns only if the numbers of the segments are even and odd in turn. */
  private boolean isDue(Pointer next) {
    return written == null
        || (Math.abs(next.pointMillis() - written.pointMillis()) >= INTERVAL.toMillis()
            && (next.segment().number() - written.segment().number()) % 2 != 0);
  }
}
