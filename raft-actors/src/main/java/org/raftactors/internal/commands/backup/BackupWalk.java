package org.raftactors.internal.commands.backup;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.util.Hashes;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Reads a backup from its first byte to its last and checks all of it. A snapshot must be read to
 * its end before the walk goes on. Whatever is wrong is an {@link UnusableBackupException}; that
 * the file cannot be read, another {@link IOException}.
 */
final class BackupWalk implements Closeable {

  private final Path file;
  private final FileChannel channel;
  private final long size;
  private final MessageDigest hash = Hashes.sha256();
  private int version;
  private String clusterId = "";
  private long createdAtMillis;
  private int partitions;
  private boolean even;
  private int headerCheck;
  private String part = "header";
  private long frameAt;
  private long position;
  private long sections;
  private PartitionId partition = new PartitionId(0);
  private long sectionEnd;
  private String id = "";

  private @Nullable LayoutFrame layout;
  private long layoutAt = -1;

  /** Number of snapshots so far that no later one supersedes. */
  private long counted;

  private BackupWalk(Path file, FileChannel channel) throws IOException {
    this.file = file;
    this.channel = channel;
    this.size = channel.size();
  }

  /** Opens a file and reads the header. */
  static BackupWalk open(Path file) throws IOException {
    if (Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
      throw new FileSystemException(
          file.toString(),
          null,
          "it is a pipe or a device, but a backup is read more than once: save it to a regular file"
              + " first");
    }
    FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
    try {
      return over(file, channel);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Reads the header of a file that is open already; the channel stays the caller's. */
  static BackupWalk over(Path file, FileChannel channel) throws IOException {
    BackupWalk walk = new BackupWalk(file, channel);
    walk.readHeader();
    walk.findLayout();
    return walk;
  }

  private void readHeader() throws IOException {
    ByteBuffer preamble = read(BackupFormat.PREAMBLE_BYTES);
    byte[] magic = new byte[BackupFormat.MAGIC.length];
    preamble.get(magic);
    if (!Arrays.equals(magic, BackupFormat.MAGIC)) {
      throw unusable("it does not begin as a backup does");
    }
    version = preamble.getInt();
    if (version < BackupFormat.VERSION || version > BackupFormat.NEWEST_VERSION) {
      throw unusable(
          "it has format version %d, this release reads version %d to %d"
              .formatted(version, BackupFormat.VERSION, BackupFormat.NEWEST_VERSION));
    }
    int length = preamble.getInt();
    if (length < 0 || length > BackupFormat.MAX_HEADER_BYTES) {
      throw unusable("its header cannot have " + length + " bytes");
    }
    ByteBuffer rest = read(length + BackupFormat.CHECK_BYTES);
    CRC32C crc = new CRC32C();
    crc.update(preamble.rewind());
    crc.update(rest.duplicate().limit(length));
    headerCheck = rest.getInt(length);
    if (headerCheck != (int) crc.getValue()) {
      throw unusable("the checksum of its header does not fit");
    }
    rest.limit(length);
    int clusterLength = length < 4 ? -1 : rest.getInt();
    if (clusterLength < 0 || clusterLength > rest.remaining() - 8 - 4) {
      throw unusable("its header makes no sense"); // its checksum fits: it was written so
    }
    byte[] cluster = new byte[clusterLength];
    rest.get(cluster);
    clusterId = new String(cluster, StandardCharsets.UTF_8);
    createdAtMillis = rest.getLong();
    partitions = rest.getInt();
    even = rest.hasRemaining() && rest.get() == BackupFormat.EVEN;
  }

  boolean isEven() {
    return even;
  }

  /** Reads the layout, if a good trailer says that there is one. A bad one is met at the end. */
  private void findLayout() throws IOException {
    long trailerAt = size - BackupFormat.TRAILER_BYTES;
    if (trailerAt - position < LayoutFrame.MIN_BYTES) {
      return;
    }
    ByteBuffer trailer = readAt(trailerAt, BackupFormat.TRAILER_BYTES);
    byte kind = trailer.get(0);
    if ((kind != BackupFormat.RESHAPED_TRAILER && kind != BackupFormat.APPLICATIONS_TRAILER)
        || !isIntact(trailer)) {
      return;
    }
    int length = readAt(trailerAt - 4, 4).getInt();
    if (length < LayoutFrame.MIN_BYTES
        || length > Math.min(LayoutFrame.MAX_BYTES, trailerAt - position)) {
      throw new UnusableBackupException(
          file, "layout", trailerAt - 4, "it cannot have " + length + " bytes");
    }
    layoutAt = trailerAt - length;
    try {
      layout =
          LayoutFrame.decode(readAt(layoutAt, length), headerCheck, trailer.getLong(1), partitions);
    } catch (IllegalArgumentException e) {
      throw new UnusableBackupException(
          file, "layout", layoutAt, String.valueOf(e.getMessage()), e);
    }
  }

  Optional<BackupLayout> layout() {
    return Optional.ofNullable(layout).map(LayoutFrame::layout);
  }

  int level() {
    return BackupFormat.levelOf(version);
  }

  List<PartitionId> ofApplications() {
    return layout == null ? List.of() : layout.marked();
  }

  /** Tells whether the snapshot that comes now counts: a later one may hold its keys. */
  boolean counts() {
    return layout == null || layout.sections().getOrDefault(partition, -1L) == sections - 1;
  }

  String clusterId() {
    return clusterId;
  }

  int partitions() {
    return layout == null ? partitions : layout.sections().size();
  }

  /** The label of the backup. Its id is empty before the trailer was read. */
  BackupLabel label() {
    return new BackupLabel(
        id,
        clusterId,
        Instant.ofEpochMilli(createdAtMillis),
        partitions(),
        size,
        level(),
        isEven());
  }

  /** Goes to the trailer and believes that the rest is as it should be. */
  void skipToTrailer() throws IOException {
    part = "trailer";
    position = size - BackupFormat.TRAILER_BYTES;
    frameAt = position;
    if (position < BackupFormat.PREAMBLE_BYTES) {
      throw unusable("it ends here");
    }
    ByteBuffer trailer = read(BackupFormat.TRAILER_BYTES);
    sections = trailer.getLong(1);
    byte[] expected = checkedTrailer(trailer);
    id = HexFormat.of().formatHex(expected);
  }

  /**
   * Goes to the next snapshot.
   *
   * @return false if that was the last one, and all of the backup is good
   */
  boolean next() throws IOException {
    while (true) {
      part = counted < partitions() ? "after " + counted + " of " + partitions() : "trailer";
      frameAt = position;
      byte kind = read(1).get();
      switch (kind) {
        case BackupFormat.NOTHING -> {}
        case BackupFormat.SECTION, BackupFormat.RESHAPED_SECTION -> {
          readSection(kind);
          return true;
        }
        case BackupFormat.GIVEN_UP -> throw unusable("it was given up: " + reason());
        case BackupFormat.LAYOUT -> passLayout();
        case BackupFormat.TRAILER,
            BackupFormat.RESHAPED_TRAILER,
            BackupFormat.APPLICATIONS_TRAILER -> {
          readTrailer();
          return false;
        }
        default -> throw unusable("there is no kind " + kind + " of part");
      }
    }
  }

  private void passLayout() throws IOException {
    if (frameAt != layoutAt) {
      throw unusable("it does not end as a backup does: cut off or damaged");
    }
    read((int) (size - BackupFormat.TRAILER_BYTES - position));
  }

  private void readSection(byte kind) throws IOException {
    ByteBuffer rest = read(BackupFormat.SECTION_BYTES - 1);
    int body = BackupFormat.SECTION_BYTES - 1 - BackupFormat.CHECK_BYTES;
    ByteBuffer all = BackupFormat.allocate(BackupFormat.SECTION_BYTES);
    all.put(kind).put(rest.duplicate().limit(body)).flip();
    if (rest.getInt(body) != BackupFormat.checkOf(headerCheck, sections, all)) {
      throw unusable("the checksum of the beginning of a snapshot does not fit");
    }
    long next = rest.getLong(0);
    long length = rest.getLong(8);
    boolean follows = (sections == 0 || next > partition.value()) && sections != partitions;
    if (next < 0 || (kind == BackupFormat.SECTION && !follows)) {
      throw unusable("partition " + next + " does not follow " + partition);
    }
    if (length < 0 || length > size - position) {
      throw unusable("a snapshot of " + length + " bytes does not end within the file");
    }
    partition = new PartitionId(next);
    part = "partition " + next;
    sections++;
    counted += counts() ? 1 : 0;
    sectionEnd = position + length;
  }

  private String reason() throws IOException {
    int length = Math.min(read(4).getInt(), BackupFormat.MAX_REASON_BYTES);
    ByteBuffer text = read(Math.max(0, (int) Math.min(length, size - position)));
    return StandardCharsets.UTF_8.decode(text).toString();
  }

  private void readTrailer() throws IOException {
    byte[] before = hashSoFar();
    position = frameAt;
    ByteBuffer trailer = read(BackupFormat.TRAILER_BYTES);
    byte[] expected = checkedTrailer(trailer);
    if (!Arrays.equals(before, expected)) {
      throw unusable("the hash of everything in it does not fit");
    }
    if (counted != partitions()) {
      throw unusable("it has " + counted + " of " + partitions() + " partitions");
    }
    id = HexFormat.of().formatHex(expected);
  }

  /**
   * Returns the hash that the trailer must contain. Reads its counts; its kind was hashed already.
   */
  private byte[] hashSoFar() throws IOException {
    read(BackupFormat.TRAILER_BYTES - 1 - 32 - BackupFormat.CHECK_BYTES);
    return hash.digest();
  }

  private boolean isIntact(ByteBuffer trailer) {
    int end = BackupFormat.TRAILER_BYTES - BackupFormat.CHECK_BYTES;
    return trailer.getInt(end)
        == BackupFormat.checkOf(headerCheck, trailer.getLong(1), trailer.duplicate().limit(end));
  }

  private byte[] checkedTrailer(ByteBuffer trailer) throws IOException {
    if (trailer.get(0) != (layout == null ? BackupFormat.TRAILER : layout.trailerKind())
        || !isIntact(trailer)
        || trailer.getLong(1) != sections) {
      throw unusable("it does not end as a backup does: cut off or damaged");
    }
    if (trailer.getLong(9) != size) {
      throw unusable("it has " + size + " bytes instead of " + trailer.getLong(9));
    }
    byte[] expected = new byte[32];
    trailer.get(17, expected);
    return expected;
  }

  /** The byte that is read next. */
  long position() {
    return position;
  }

  /** The partition whose snapshot comes now. */
  PartitionId partition() {
    return partition;
  }

  /** Its snapshot, to be read once, in order; closing it is not needed. */
  SnapshotStore.Content section() {
    long start = position;
    long length = sectionEnd - start;
    return new SnapshotStore.Content() {
      @Override
      public long size() {
        return length;
      }

      @Override
      public int read(long at, ByteBuffer into) throws IOException {
        if (start + at != position) {
          throw new IllegalStateException("read at " + at + " instead of " + (position - start));
        }
        if (position == sectionEnd) {
          return -1;
        }
        int limit = into.limit();
        into.limit((int) Math.min(limit, into.position() + (sectionEnd - position)));
        ByteBuffer hashed = into.duplicate();
        int read = channel.read(into, position);
        into.limit(limit);
        if (read < 0) {
          throw shorter();
        }
        hash.update(hashed.limit(hashed.position() + read));
        position += read;
        return read;
      }

      @Override
      public void close() {}
    };
  }

  /** The snapshot was read to its end. */
  void endSection() throws IOException {
    if (position != sectionEnd) {
      throw unusable(position, "its snapshot ends before byte " + sectionEnd, null);
    }
  }

  UnusableBackupException unusable(long at, String problem, @Nullable Exception cause) {
    return new UnusableBackupException(file, part, at, problem, cause);
  }

  private UnusableBackupException unusable(String problem) {
    return new UnusableBackupException(file, part, frameAt, problem);
  }

  private EOFException shorter() {
    return new EOFException("backup " + file + " has become shorter at " + position);
  }

  private ByteBuffer read(int length) throws IOException {
    if (size - position < length) {
      throw unusable("it ends here, after " + size + " bytes");
    }
    ByteBuffer bytes = readAt(position, length);
    position += length;
    hash.update(bytes.duplicate());
    return bytes;
  }

  private ByteBuffer readAt(long at, int length) throws IOException {
    ByteBuffer into = BackupFormat.allocate(length);
    while (into.hasRemaining()) {
      if (channel.read(into, at + into.position()) < 0) {
        throw shorter();
      }
    }
    return into.flip();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
