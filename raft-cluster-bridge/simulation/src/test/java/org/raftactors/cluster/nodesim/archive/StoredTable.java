package org.raftactors.cluster.nodesim.archive;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.internal.commands.archive.Page;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;

/**
 * The complete table of a segment. It is read by the layout in the comment of {@code Segment},
 * without the code of the archiver.
 *
 * @param name of the object
 * @param predecessor null for the first segment of a chain
 * @param hasHole true if the pages skip entries that a replay would have needed
 */
record StoredTable(
    String name,
    @Nullable StoredTable predecessor,
    int initialPartitions,
    SortedMap<PartitionId, Line> lines,
    boolean hasHole) {

  /**
   * What the archive has of one partition.
   *
   * @param base the name of the object, or empty
   * @param since the first segment with an entry after the base, or 0
   */
  record Line(
      BackupLayout.Member member,
      LogPosition end,
      Fence fence,
      String base,
      boolean lacksBase,
      long since) {}

  private static final int PREAMBLE_BYTES = 16;

  /** Reads a segment, and completes its table from its predecessor among some earlier tables. */
  static StoredTable read(String name, byte[] bytes, List<StoredTable> earlier) throws IOException {
    StoredTable predecessor = null;
    String previous = part(name, 6);
    for (int i = earlier.size() - 1; i >= 0 && predecessor == null; i--) {
      predecessor = part(earlier.get(i).name, 5).equals(previous) ? earlier.get(i) : null;
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    in.skipNBytes(PREAMBLE_BYTES);
    in.skipNBytes(in.readUnsignedShort() + Integer.BYTES); // The name and the format level.
    int initialPartitions = in.readInt();
    in.skipNBytes(2 * Long.BYTES);
    in.skipNBytes(in.readUnsignedShort() + Long.BYTES); // The last gap and its time.
    Map<PartitionId, Line> before = predecessor == null ? Map.of() : predecessor.lines;
    SortedMap<PartitionId, Line> lines = new TreeMap<>(isFull(name) ? Map.of() : before);
    for (int left = in.readInt(); left > 0; left--) {
      Line line = readLine(in, part(name, 0));
      lines.put(line.member.partition(), line);
    }
    // The digests and the check follow the lines.
    int pagesAt =
        PREAMBLE_BYTES
            + ByteBuffer.wrap(bytes).getInt(PREAMBLE_BYTES - Integer.BYTES)
            + Integer.BYTES;
    in.skipNBytes(pagesAt - (bytes.length - in.available()));
    return new StoredTable(name, predecessor, initialPartitions, lines, skips(in, before, lines));
  }

  private static Line readLine(DataInputStream in, String cluster) throws IOException {
    var member =
        new BackupLayout.Member(
            new PartitionId(in.readLong()),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readUTF());
    in.skipNBytes(1);
    LogPosition end = new LogPosition(in.readLong(), in.readLong());
    Fence fence = ConfigurationFormat.read(ByteBuffer.wrap(in.readNBytes(in.readInt()))).fence();
    String base = in.readUTF();
    boolean lacksBase = in.readLong() < 0;
    long since = in.readLong();
    in.skipNBytes(Long.BYTES);
    in.skipNBytes(in.readUnsignedShort() + 3 * Long.BYTES); // The previous start.
    return new Line(
        member, end, fence, base.isEmpty() ? "" : cluster + "." + base, lacksBase, since);
  }

  /** Follows the pages from the ends of the previous table to the ends of this table. */
  private static boolean skips(
      DataInputStream in, Map<PartitionId, Line> before, Map<PartitionId, Line> after)
      throws IOException {
    Map<PartitionId, Long> ends = new TreeMap<>();
    after
        .keySet()
        .forEach(id -> ends.put(id, before.containsKey(id) ? before.get(id).end.index() : 0));
    ends.keySet().removeIf(id -> before.containsKey(id) && before.get(id).lacksBase);
    boolean skips = false;
    for (int left = in.readInt(); left > 0; left--) {
      PartitionId id = new PartitionId(in.readLong());
      LogPosition previous = new LogPosition(in.readLong(), in.readLong());
      List<LogEntry> entries = new Page(id, previous, in.readNBytes(in.readInt())).entries();
      Long end = ends.remove(id);
      if (end != null && end != previous.index()) {
        skips |= end > 0;
      } else if (end != null && entries.stream().noneMatch(StoredTable::isAMerge)) {
        ends.put(id, end + entries.size());
      }
    }
    return skips
        || ends.entrySet().stream()
            .anyMatch(
                each ->
                    each.getValue() > 0 && each.getValue() != after.get(each.getKey()).end.index());
  }

  private static boolean isAMerge(LogEntry entry) {
    return Attachment.of(entry) instanceof Attachment.Absorb;
  }

  /** A name is {@code CLUSTER.segment.TERM.NUMBER.MILLIS.ID.PREVIOUS.MARKS}. */
  private static String part(String name, int place) {
    return name.split("\\.", -1)[place];
  }

  private static boolean isFull(String name) {
    return name.charAt(name.length() - 2) == 'f';
  }

  String cluster() {
    return name.substring(0, name.indexOf('.'));
  }

  long millis() {
    return Long.parseLong(part(name, 4));
  }

  boolean isPoint() {
    return name.endsWith("p");
  }

  /** Returns this table and its predecessors, the newest first. */
  Stream<StoredTable> chain() {
    return Stream.iterate(this, Objects::nonNull, StoredTable::predecessor);
  }

  /** Returns the names of all objects that a restore of this point reads. */
  Set<String> needs() {
    Set<String> needs = new TreeSet<>();
    lines.values().stream().map(Line::base).filter(base -> !base.isEmpty()).forEach(needs::add);
    long since =
        lines.values().stream()
            .mapToLong(Line::since)
            .filter(each -> each > 0)
            .min()
            .orElse(Long.MAX_VALUE);
    long number = Long.parseLong(part(name, 3));
    boolean hasAllLines = false;
    for (StoredTable each = this; each != null && (!hasAllLines || number >= since); number--) {
      needs.add(each.name);
      hasAllLines |= isFull(each.name);
      each = each.predecessor;
    }
    return needs;
  }

  /** Returns the lines whose partitions own a key of either application. */
  List<Line> ownersOf(String key) {
    return lines.values().stream().filter(line -> owns(line.member, key)).toList();
  }

  private boolean owns(BackupLayout.Member member, String key) {
    return SecondLedger.has(key)
        ? SecondLedger.partitionOf(key).equals(Optional.of(member.name()))
        : member.hasRange()
            && KeyRange.of(new Span(initialPartitions, member.first(), member.last()))
                .contains(key);
  }

  @Override
  public String toString() {
    return name;
  }
}
