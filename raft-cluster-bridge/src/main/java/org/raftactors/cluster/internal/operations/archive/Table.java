package org.raftactors.cluster.internal.operations.archive;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;

/**
 * The beginning of a segment. As it is stored, the table of a segment that is not full has only the
 * lines that have changed.
 *
 * @param level the cluster's format level
 * @param namedBases the number of bases that the lines of the chain have named so far
 * @param gap describes the last loss of entries or objects; empty if there was none
 * @param gapMillis the time of that loss
 * @param even true if the cluster is known to be even, as {@code NodeRecord.beganEven} defines it
 */
record Table(
    SegmentName name,
    int level,
    int initialPartitions,
    long lastPartition,
    long namedBases,
    String gap,
    long gapMillis,
    SortedMap<PartitionId, Line> lines,
    boolean even) {

  /** Completes this table with the lines of its predecessor's complete table. */
  Table after(@Nullable Table predecessor) {
    if (name.isFull() || predecessor == null) {
      return this;
    }
    SortedMap<PartitionId, Line> all = new TreeMap<>(predecessor.lines);
    all.putAll(lines);
    return with(all);
  }

  /** Returns the table as it is stored. */
  Table changesSince(@Nullable Table predecessor) {
    if (name.isFull() || predecessor == null) {
      return this;
    }
    SortedMap<PartitionId, Line> changed = new TreeMap<>(lines);
    changed.values().removeIf(line -> line.equals(predecessor.lines.get(line.id())));
    return with(changed);
  }

  /** Returns the number of the first segment that a line needs, or {@link Long#MAX_VALUE}. */
  long firstNeeded() {
    return lines.values().stream()
        .mapToLong(line -> line.start().since())
        .filter(since -> since > 0)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns a new map of the bases that the lines begin with, and their sizes. */
  Map<BaseName, Long> bases() {
    Map<BaseName, Long> bases = new LinkedHashMap<>();
    lines.values().forEach(line -> bases.put(line.start().base(), line.start().bytes()));
    bases.remove(null);
    return bases;
  }

  private Table with(SortedMap<PartitionId, Line> other) {
    return new Table(
        name, level, initialPartitions, lastPartition, namedBases, gap, gapMillis, other, even);
  }

  Table ofEvenCluster(boolean isSo) {
    return new Table(
        name, level, initialPartitions, lastPartition, namedBases, gap, gapMillis, lines, isSo);
  }
}
