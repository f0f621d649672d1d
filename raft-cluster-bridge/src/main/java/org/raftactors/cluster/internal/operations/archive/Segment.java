package org.raftactors.cluster.internal.operations.archive;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.nio.ByteBuffer;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.archive.Page;
import org.raftactors.internal.commands.archive.PointDigest;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.support.util.Hashes;

/**
 * The entries that a round has copied from all partitions. This is the format {@code RaftArch} 1.
 * Its numbers are big-endian, and its texts are those of {@link DataOutputStream#writeUTF}.
 *
 * <pre>
 * preamble  "RaftArch", version (int), length of the table (int)
 * table     name of the segment (text), format level, initial partitions (ints), last partition,
 *           number of named bases (longs), gap (text), its time (long), number of lines (int), lines,
 *           a digest for each line, and the byte 1 if the cluster is even
 * check     CRC32C of preamble and table (int), so that a table can be read alone
 * pages     their number (int); for each the partition, the index and the term before it (longs),
 *           a length (int), and the bytes of a {@link Page}
 * hash      SHA-256 of everything before it
 *
 * line      partition, generation, first and last position (longs), name (text), whether it belongs to
 *           a named application (byte), last index and term (longs), the configuration there (int
 *           length and bytes), the start, the previous start
 * start     name of the base (text, perhaps empty), its size, the first segment and its time (longs)
 * digest    whether it is known (byte), and if so its origin and value (longs)
 * </pre>
 *
 * <p>Later versions keep the preamble and the check, so that they are not taken for damage. Release
 * 0.4.0 writes no digests, and ignores what follows the lines, so they need no new version. Release
 * 0.5.0 likewise ignores what follows the digests.
 */
record Segment(Table table, List<Page> pages) {

  private static final long MAGIC = 0x5261667441726368L;
  private static final int VERSION = 1;

  /** Returns the bytes in parts, which share the arrays of the pages. */
  List<byte[]> encode() throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    writeTable(new DataOutputStream(body));
    byte[] preamble =
        ByteBuffer.allocate(16).putLong(MAGIC).putInt(VERSION).putInt(body.size()).array();
    List<byte[]> parts = new ArrayList<>(List.of(preamble, body.toByteArray()));
    parts.add(
        ByteBuffer.allocate(8).putInt(check(preamble, parts.get(1))).putInt(pages.size()).array());
    for (Page page : pages) {
      ByteBuffer head = ByteBuffer.allocate(28).putLong(page.partition().value());
      head.putLong(page.previous().index()).putLong(page.previous().term());
      parts.add(head.putInt(page.bytes().length).array());
      parts.add(page.bytes());
    }
    MessageDigest hash = Hashes.sha256();
    parts.forEach(hash::update);
    parts.add(hash.digest());
    return parts;
  }

  private static int check(byte[] preamble, byte[] table) {
    CRC32C crc = new CRC32C();
    crc.update(preamble);
    crc.update(table);
    return (int) crc.getValue();
  }

  private void writeTable(DataOutputStream out) throws IOException {
    out.writeUTF(table.name().toString());
    out.writeInt(table.level());
    out.writeInt(table.initialPartitions());
    writeLongs(out, table.lastPartition(), table.namedBases());
    out.writeUTF(table.gap());
    out.writeLong(table.gapMillis());
    out.writeInt(table.lines().size());
    for (Line line : table.lines().values()) {
      BackupLayout.Member member = line.place().member();
      writeLongs(out, line.id().value(), member.generation(), member.first(), member.last());
      out.writeUTF(member.name());
      out.writeBoolean(line.place().isOfApplication());
      writeLongs(out, line.lastIndex(), line.end().position().term());
      byte[] configuration = ConfigurationFormat.write(line.end().configuration());
      out.writeInt(configuration.length);
      out.write(configuration);
      for (Start start : List.of(line.start(), line.previous())) {
        out.writeUTF(Objects.toString(start.base(), ""));
        writeLongs(out, start.bytes(), start.since(), start.sinceMillis());
      }
    }
    if (table.even() || table.lines().values().stream().anyMatch(line -> line.writes() != null)) {
      for (Line line : table.lines().values()) {
        PointDigest writes = line.writes();
        out.writeBoolean(writes != null);
        if (writes != null) {
          writeLongs(out, writes.origin(), writes.value());
        }
      }
    }
    if (table.even()) {
      out.writeBoolean(true);
    }
  }

  private static void writeLongs(DataOutputStream out, long... values) throws IOException {
    for (long value : values) {
      out.writeLong(value);
    }
  }

  /**
   * Reads a segment.
   *
   * @param withPages false to stop after the table
   * @throws DamagedObjectException if the bytes are not those that were written under this name
   * @throws IOException if the stream fails, or a later release has written the segment
   */
  static Segment read(InputStream stream, SegmentName name, boolean withPages) throws IOException {
    MessageDigest hash = Hashes.sha256();
    DataInputStream in =
        new DataInputStream(new DigestInputStream(new BufferedInputStream(stream), hash));
    try {
      Table table = readTable(new DataInputStream(checkedTable(in, name)), name);
      List<Page> pages = new ArrayList<>();
      for (int left = withPages ? in.readInt() : 0; left > 0; left--) {
        PartitionId partition = new PartitionId(in.readLong());
        LogPosition previous = new LogPosition(in.readLong(), in.readLong());
        pages.add(new Page(partition, previous, bytes(in, in.readInt())));
      }
      if (withPages && !Arrays.equals(hash.digest(), in.readNBytes(33))) {
        throw new DamagedObjectException(name, "its hash does not fit", null);
      }
      return new Segment(table, pages);
    } catch (EOFException e) {
      throw new DamagedObjectException(name, "it ends too early", e);
    } catch (UTFDataFormatException | IllegalArgumentException e) {
      throw new DamagedObjectException(name, String.valueOf(e.getMessage()), e);
    }
  }

  private static InputStream checkedTable(DataInputStream in, SegmentName name) throws IOException {
    byte[] preamble = bytes(in, 16);
    ByteBuffer fields = ByteBuffer.wrap(preamble);
    boolean isSegment = fields.getLong() == MAGIC;
    int version = fields.getInt();
    byte[] table = bytes(in, isSegment ? fields.getInt() : 0);
    if (!isSegment || in.readInt() != check(preamble, table)) {
      throw new DamagedObjectException(name, "the checksum of its table does not fit", null);
    } else if (version != VERSION) {
      throw new IOException(
          "%s has format version %d, and this release reads version %d"
              .formatted(name, version, VERSION));
    }
    return new ByteArrayInputStream(table);
  }

  /** Allocates only as much as the stream has, whatever a damaged length says. */
  private static byte[] bytes(InputStream in, int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException();
    }
    return bytes;
  }

  private static Table readTable(DataInputStream in, SegmentName name) throws IOException {
    if (!in.readUTF().equals(name.toString())) {
      throw new DamagedObjectException(name, "it was written under another name", null);
    }
    SortedMap<PartitionId, Line> lines = new TreeMap<>();
    Table table =
        new Table(
            name,
            in.readInt(),
            in.readInt(),
            in.readLong(),
            in.readLong(),
            in.readUTF(),
            in.readLong(),
            lines,
            false);
    for (int left = in.readInt(); left > 0; left--) {
      var member =
          new BackupLayout.Member(
              new PartitionId(in.readLong()),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readUTF());
      Layout.Place place = new Layout.Place(member, in.readBoolean());
      SnapshotBase end =
          new SnapshotBase(
              new LogPosition(in.readLong(), in.readLong()),
              ConfigurationFormat.read(ByteBuffer.wrap(bytes(in, in.readInt()))));
      lines.put(place.id(), new Line(place, end, readStart(in), readStart(in), null));
    }
    for (var each : lines.entrySet()) {
      if (in.available() > 0 && in.readBoolean()) {
        each.setValue(each.getValue().with(new PointDigest(in.readLong(), in.readLong())));
      }
    }
    return table.ofEvenCluster(in.available() > 0 && in.readBoolean());
  }

  private static Start readStart(DataInputStream in) throws IOException {
    String text = in.readUTF();
    BaseName base = BaseName.parse(text).orElse(null);
    if (base == null && !text.isEmpty()) {
      throw new IllegalArgumentException("'" + text + "' is no name of a base");
    }
    return new Start(base, in.readLong(), in.readLong(), in.readLong());
  }
}
