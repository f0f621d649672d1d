package org.raftactors.cluster.internal.operations.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.offline.recovery.UsableLog;

/**
 * The keys of a surviving log, by its snapshot and its entries.
 *
 * @param generation at its end
 * @param sealed true if it takes no requests there
 * @param since a committed generation in which it had these keys, or that of its last split
 * @param ranges its range; none if no split or merge has changed that
 * @param splits those after its snapshot that can be undone, in order
 */
record HeldKeys(
    long generation, boolean sealed, long since, List<PositionRange> ranges, List<Split> splits) {

  static final HeldKeys INITIAL = new HeldKeys(1, false, 1, List.of(), List.of());

  /** An entry that gives a range to a child. */
  record Split(long generation, long child, PositionRange moved) {}

  static HeldKeys of(UsableLog log) {
    Optional<Span> range = log.firstRange();
    Fence fence = log.firstFence();
    long since = fence.generation();
    List<Split> splits = new ArrayList<>();
    List<LogEntry> changes = log.fenceChanges();
    for (int i = 0; i < changes.size(); i++) {
      LogEntry entry = changes.get(i);
      fence = entry.configuration().fence();
      if (Attachment.of(entry) instanceof Attachment.Split split) {
        range = Optional.of(split.kept());
        since = fence.generation();
        if (i + 1 < changes.size() && isCut(entry, split, changes.get(i + 1))) {
          splits.clear();
        } else {
          splits.add(new Split(since, split.child(), range(split.moved())));
        }
      }
    }
    return new HeldKeys(
        fence.generation(),
        fence.sealed(),
        since,
        range.map(HeldKeys::range).stream().toList(),
        splits);
  }

  /**
   * Tells whether an earlier recovery wrote a split, to drop keys that this log held too early or
   * never. Such a cut is written together with the next cut, or with the entry that opens the log.
   */
  private static boolean isCut(LogEntry entry, Attachment.Split split, LogEntry next) {
    Attachment following = Attachment.of(next);
    return next.index() == entry.index() + 1
        && next.term() == entry.term()
        && next.timestampMillis() == entry.timestampMillis()
        && !next.configuration().fence().sealed()
        && (following == null
            || (following instanceof Attachment.Split other && other.child() == split.child()));
  }

  /** Describes a snapshot behind a seal. */
  static HeldKeys sealed(long generation, Optional<Span> range) {
    return new HeldKeys(
        generation, true, generation, range.map(HeldKeys::range).stream().toList(), List.of());
  }

  private static PositionRange range(Span span) {
    return new PositionRange(span.first(), span.last());
  }

  /** Returns the range at the log's end; empty for a partition that goes by its name. */
  Optional<PositionRange> range(PartitionId partition, ClusterMap map) {
    return ranges.stream().findFirst().or(() -> RecoveredMap.initialRange(map, partition));
  }

  /** Returns the split that gave a position away, if one did. */
  Optional<Split> splitOf(long position) {
    return splits.stream().filter(each -> each.moved().contains(position)).findFirst();
  }
}
