package org.raftactors.internal.commands.backup;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.raftactors.internal.support.format.FormatLevel;

/**
 * The bytes of a backup, all numbers little-endian.
 *
 * <pre>
 * preamble  magic (8 bytes), version (int), length of the header (int)
 * header    cluster id (int length, UTF-8), time of the beginning in milliseconds (long),
 *           number of partitions (int), the byte 1 if {@link BackupSelection#isEven};
 *           what may follow in it is skipped
 * check     CRC32C of preamble and header (int)
 * frames    kind 0: nothing, to keep a connection alive while a snapshot is being taken
 *           kind 1 (byte), partition (long), size (long), CRC32C (int), and then the snapshot of
 *           that partition with so many bytes, as it is in its own file
 *           kind 126 (byte), length (int), UTF-8: why the backup was given up; the last one
 * trailer   kind 127 (byte), number of partitions, bytes of the whole file (longs),
 *           SHA-256 of everything up to here (32 bytes), CRC32C of the trailer (int)
 * </pre>
 *
 * <p>Partitions ascend. The checks of frames and trailer cover the header's check and the frame's
 * number too: one in another place, or in another file, does not pass.
 *
 * <p>Version 2 is for a cluster that was reshaped. Its header has the number of partitions that the
 * cluster was created with. Snapshots are of kind 2, which is as kind 1 but in any order, and a
 * {@link LayoutFrame} tells which of them count. The trailer is of kind 125, and has the number of
 * snapshots. A backup during which its cluster is reshaped for the first time goes on in this way
 * behind a header of version 1; a reader of that version refuses the new kinds.
 *
 * <p>Version 3 is for a cluster with named applications. It is version 2, except that the layout
 * marks their partitions, and the trailer is of kind 124. So no earlier release gives their states
 * to the main application, even if the first of them was created after the header was written.
 *
 * <p>Version 4 is for a cluster at format level 5, whose states earlier releases could misread. It
 * always has a layout, and otherwise the frames of version 2 or 3. Each further level takes the
 * next version. A backup during which the level rises to 5 or higher is given up.
 */
final class BackupFormat {

  static final int VERSION = 1;
  static final int RESHAPED_VERSION = 2;
  static final int APPLICATIONS_VERSION = 3;
  static final int NEWEST_VERSION = versionOf(FormatLevel.NEWEST);

  static final int PREAMBLE_BYTES = 8 + 4 + 4;
  static final int CHECK_BYTES = 4;
  static final int SECTION_BYTES = 1 + 8 + 8 + 4;
  static final int TRAILER_BYTES = 1 + 8 + 8 + 32 + 4;

  static final byte EVEN = 1;

  static final byte NOTHING = 0;
  static final byte SECTION = 1;
  static final byte RESHAPED_SECTION = 2;
  static final byte LAYOUT = 3;
  static final byte APPLICATIONS_TRAILER = 124;
  static final byte RESHAPED_TRAILER = 125;
  static final byte GIVEN_UP = 126;
  static final byte TRAILER = 127;

  static final int MAX_HEADER_BYTES = 1 << 20;
  static final int MAX_REASON_BYTES = 1 << 12;

  static final byte[] MAGIC = "RaftBkup".getBytes(StandardCharsets.US_ASCII);

  private BackupFormat() {}

  /** Returns the version for a format level, or 0 if backups do not record that level. */
  static int versionOf(int level) {
    return level - 1 > APPLICATIONS_VERSION ? level - 1 : 0;
  }

  /** Returns the format level that a version stands for, or 0 if it stands for none. */
  static int levelOf(int version) {
    return version > APPLICATIONS_VERSION ? version + 1 : 0;
  }

  static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Preamble, header and check. */
  static ByteBuffer header(
      int version, String clusterId, long createdAtMillis, int partitions, boolean even) {
    byte[] cluster = clusterId.getBytes(StandardCharsets.UTF_8);
    int length = 4 + cluster.length + 8 + 4 + (even ? 1 : 0);
    ByteBuffer out = allocate(PREAMBLE_BYTES + length + CHECK_BYTES);
    out.put(MAGIC).putInt(version).putInt(length);
    out.putInt(cluster.length).put(cluster).putLong(createdAtMillis).putInt(partitions);
    if (even) {
      out.put(EVEN);
    }
    CRC32C crc = new CRC32C();
    crc.update(out.duplicate().flip());
    out.putInt((int) crc.getValue());
    return out.flip();
  }

  /** The beginning of a frame of kind 1 or 2, up to its snapshot. */
  static ByteBuffer section(byte kind, int headerCheck, long number, long partition, long size) {
    ByteBuffer out = allocate(SECTION_BYTES);
    out.put(kind).putLong(partition).putLong(size);
    out.putInt(checkOf(headerCheck, number, out.duplicate().flip()));
    return out.flip();
  }

  static ByteBuffer givenUp(String reason) {
    byte[] text = reason.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(text.length, MAX_REASON_BYTES);
    return allocate(1 + 4 + length).put(GIVEN_UP).putInt(length).put(text, 0, length).flip();
  }

  /** The first part of the trailer, which the hash covers. */
  static ByteBuffer counts(byte kind, long sections, long bytesOfTheWhole) {
    return allocate(1 + 8 + 8).put(kind).putLong(sections).putLong(bytesOfTheWhole).flip();
  }

  /** The rest of the trailer. */
  static ByteBuffer seal(int headerCheck, long sections, ByteBuffer counts, byte[] hash) {
    ByteBuffer all = allocate(TRAILER_BYTES).put(counts.duplicate()).put(hash);
    int check = checkOf(headerCheck, sections, all.duplicate().flip());
    return allocate(hash.length + CHECK_BYTES).put(hash).putInt(check).flip();
  }

  /** The check of a frame: what file it is in, and where, and what it says. */
  static int checkOf(int headerCheck, long number, ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(allocate(12).putInt(headerCheck).putLong(number).flip());
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }
}
