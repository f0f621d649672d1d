package org.raftactors.internal.commands.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.raftactors.PartitionId;

/**
 * The last frame of a reshaped backup. Its length stands at its end, so that a reader knows which
 * snapshots count before it meets them.
 *
 * <pre>
 * kind 3 (byte), highest partition id (long), number of members (int)
 * each      partition, number of its snapshot in the file, generation, first and last position
 *           (longs), name (int length, UTF-8)
 * version 3 only: number of marked partitions (int), and their ids (longs)
 * CRC32C (int), bytes of the whole frame (int)
 * </pre>
 *
 * @param layout the partitions
 * @param sections the number of the snapshot that counts, for each of them
 * @param marked the partitions of named applications
 */
record LayoutFrame(BackupLayout layout, Map<PartitionId, Long> sections, List<PartitionId> marked) {

  static final int MIN_BYTES = 1 + 8 + 4 + 4 + 4;
  static final int MAX_BYTES = 1 << 28;

  private static final int MEMBER_BYTES = 5 * 8 + 4;

  ByteBuffer encode(int headerCheck, long number) {
    int length =
        MIN_BYTES
            + (marked.isEmpty() ? 0 : 4 + 8 * marked.size())
            + layout.members().stream().mapToInt(each -> MEMBER_BYTES + name(each).length).sum();
    ByteBuffer out = BackupFormat.allocate(length);
    out.put(BackupFormat.LAYOUT).putLong(layout.lastPartition()).putInt(layout.members().size());
    for (BackupLayout.Member each : layout.members()) {
      byte[] name = name(each);
      out.putLong(each.partition().value());
      out.putLong(Objects.requireNonNull(sections.get(each.partition())));
      out.putLong(each.generation()).putLong(each.first()).putLong(each.last());
      out.putInt(name.length).put(name);
    }
    if (!marked.isEmpty()) {
      out.putInt(marked.size());
      marked.forEach(partition -> out.putLong(partition.value()));
    }
    out.putInt(BackupFormat.checkOf(headerCheck, number, out.duplicate().flip()));
    return out.putInt(length).flip();
  }

  private static byte[] name(BackupLayout.Member member) {
    return member.name().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads a whole frame.
   *
   * @throws IllegalArgumentException naming the rule that it breaks
   */
  static LayoutFrame decode(ByteBuffer in, int headerCheck, long number, int initialPartitions) {
    int end = in.limit() - 4 - BackupFormat.CHECK_BYTES;
    if (in.getInt(end) != BackupFormat.checkOf(headerCheck, number, in.duplicate().limit(end))) {
      throw new IllegalArgumentException("its checksum does not fit");
    }
    long lastPartition = in.limit(end).position(1).getLong();
    List<BackupLayout.Member> members = new ArrayList<>();
    Map<PartitionId, Long> sections = new HashMap<>();
    for (int left = in.getInt(); left > 0; left--) {
      require(in, MEMBER_BYTES);
      PartitionId partition = new PartitionId(in.getLong());
      sections.put(partition, in.getLong());
      members.add(
          new BackupLayout.Member(partition, in.getLong(), in.getLong(), in.getLong(), text(in)));
    }
    return new LayoutFrame(
        new BackupLayout(initialPartitions, lastPartition, members), sections, marked(in));
  }

  private static List<PartitionId> marked(ByteBuffer in) {
    List<PartitionId> marked = new ArrayList<>();
    for (int left = in.remaining() < 4 ? 0 : in.getInt(); left > 0; left--) {
      require(in, 8);
      marked.add(new PartitionId(in.getLong()));
    }
    return marked;
  }

  /** Returns the kind of the trailer that follows this frame. */
  byte trailerKind() {
    return marked.isEmpty() ? BackupFormat.RESHAPED_TRAILER : BackupFormat.APPLICATIONS_TRAILER;
  }

  private static String text(ByteBuffer in) {
    int length = in.getInt();
    require(in, length);
    byte[] bytes = new byte[length];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static void require(ByteBuffer in, int bytes) {
    if (bytes < 0 || in.remaining() < bytes) {
      throw new IllegalArgumentException("it ends within a partition");
    }
  }
}
