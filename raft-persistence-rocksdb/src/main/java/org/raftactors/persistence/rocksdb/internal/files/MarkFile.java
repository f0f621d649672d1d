package org.raftactors.persistence.rocksdb.internal.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.format.Checksums;
import org.raftactors.persistence.rocksdb.internal.format.Mark;
import org.raftactors.persistence.rocksdb.internal.format.StorePosition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of the high-water mark: two slots, written in turn and synced, so that one is whole at
 * any time. A slot: version, flags (1 = clean stop), number of the mark, store id, number and hash
 * of the last batch, CRC32C.
 *
 * <p>Created whole, both slots in place, under another name: a crash leaves it absent or complete,
 * and later marks need no more space on the disk.
 */
public final class MarkFile implements AutoCloseable {

  public static final String FILE = "HIGH-WATER-MARK";

  /** Slots lie in different blocks of the disk. */
  public static final int SLOT_DISTANCE = 4096;

  public static final byte VERSION = 2;

  private static final Logger LOG = LoggerFactory.getLogger(MarkFile.class);

  private static final int FLAG_CLEAN = 1;
  private static final int CHECKED_LENGTH = 2 + 5 * Long.BYTES;
  public static final int SLOT_LENGTH = CHECKED_LENGTH + Integer.BYTES;

  /** Content of a file: the newest mark that can be read, and how the slots are. */
  public record Content(@Nullable Mark newest, boolean otherDamaged, int unknownVersion) {}

  private final FileChannel channel;

  private MarkFile(FileChannel channel) {
    this.channel = channel;
  }

  public static MarkFile open(Path file) throws IOException {
    return new MarkFile(FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
  }

  /** Creates the file with a first mark, durably. */
  public static void create(Path file, Path unfinished, Mark first) throws IOException {
    try (FileChannel channel =
        OwnerOnly.open(
            unfinished,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      writeFully(channel, ByteBuffer.allocate(2 * SLOT_DISTANCE), 0);
      writeSlot(channel, new Mark(first.count() - 1, false, first.storeId(), StorePosition.START));
      writeSlot(channel, first);
      channel.force(true);
    }
    Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    Directories.sync(file.toAbsolutePath().getParent());
  }

  /** Writes a mark and syncs it. */
  public void write(Mark mark) throws IOException {
    writeSlot(channel, mark);
    channel.force(false);
  }

  /** Reads a file without the right to write it. */
  public static Content read(Path file) throws IOException {
    try (MarkFile marks = new MarkFile(FileChannel.open(file, StandardOpenOption.READ))) {
      return marks.read();
    }
  }

  public Content read() throws IOException {
    Slot even = readSlot(0);
    Slot odd = readSlot(SLOT_DISTANCE);
    Mark newest = even.mark;
    if (newest == null || (odd.mark != null && odd.mark.count() > newest.count())) {
      newest = odd.mark;
    }
    return new Content(
        newest,
        even.mark == null || odd.mark == null,
        Math.max(even.unknownVersion, odd.unknownVersion));
  }

  private static void writeSlot(FileChannel channel, Mark mark) throws IOException {
    UUID storeId = mark.storeId();
    ByteBuffer slot = ByteBuffer.allocate(SLOT_LENGTH);
    slot.put(VERSION).put((byte) (mark.clean() ? FLAG_CLEAN : 0)).putLong(mark.count());
    slot.putLong(storeId.getMostSignificantBits()).putLong(storeId.getLeastSignificantBits());
    slot.putLong(mark.position().batch()).putLong(mark.position().hash());
    slot.putInt(Checksums.of(slot.array(), 0, CHECKED_LENGTH)).flip();
    writeFully(channel, slot, mark.count() % 2 * SLOT_DISTANCE);
  }

  private static void writeFully(FileChannel channel, ByteBuffer bytes, long at)
      throws IOException {
    long position = at;
    while (bytes.hasRemaining()) {
      position += channel.write(bytes, position);
    }
  }

  /** A slot that cannot be read has no mark; one of a later library is whole but unknown. */
  private record Slot(@Nullable Mark mark, int unknownVersion) {}

  private Slot readSlot(long position) throws IOException {
    ByteBuffer slot = ByteBuffer.allocate(SLOT_LENGTH);
    while (slot.hasRemaining() && channel.read(slot, position + slot.position()) > 0) {
      // Reads on until the slot or the file ends.
    }
    if (slot.hasRemaining()
        || slot.getInt(CHECKED_LENGTH) != Checksums.of(slot.array(), 0, CHECKED_LENGTH)) {
      return new Slot(null, 0);
    }
    slot.flip();
    byte version = slot.get();
    if (version != VERSION) {
      return new Slot(null, version);
    }
    boolean clean = (slot.get() & FLAG_CLEAN) != 0;
    long count = slot.getLong();
    UUID storeId = new UUID(slot.getLong(), slot.getLong());
    return new Slot(
        new Mark(count, clean, storeId, new StorePosition(slot.getLong(), slot.getLong())), 0);
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.warn("Closing the high-water mark reported an error.", e);
    }
  }

  /** Tells whether what a store has in its log was synced: it has a mark as long as that is so. */
  public static boolean isKept(StoreSettings settings) {
    return settings.sync() || Files.exists(settings.markDirectory().resolve(FILE));
  }
}
