package org.raftactors.cluster.nodesim.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file with one small value of a fixed size, which is replaced durably. Writes alternate between
 * two slots with checksums, so a write that a power cut tears leaves the previous value.
 */
final class SlotFile {

  private final Path file;
  private final int slotBytes;
  private @Nullable FileChannel channel;
  private long version;

  SlotFile(Path file, int valueBytes) {
    this.file = file;
    this.slotBytes = Long.BYTES + valueBytes + Integer.BYTES;
  }

  Path path() {
    return file;
  }

  /** Returns the newest whole value; null if no value was ever written whole. */
  @Nullable ByteBuffer read() throws IOException {
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    ByteBuffer all = ByteBuffer.wrap(bytes);
    ByteBuffer newest = null;
    version = 0;
    for (int at = 0; at + slotBytes <= bytes.length; at += slotBytes) {
      boolean whole = all.getInt(at + slotBytes - Integer.BYTES) == checksum(bytes, at);
      if (whole && all.getLong(at) > version) {
        version = all.getLong(at);
        newest = ByteBuffer.wrap(bytes).position(at + Long.BYTES);
      }
    }
    return newest;
  }

  void write(ByteBuffer value) throws IOException {
    if (channel == null) {
      read();
      channel = create(file);
    }
    ByteBuffer slot = ByteBuffer.allocate(slotBytes).putLong(version + 1).put(value.flip());
    channel.write(slot.putInt(checksum(slot.array(), 0)).flip(), (version % 2) * slotBytes);
    channel.force(false);
    version++;
  }

  void close() {
    FileChannel open = channel;
    channel = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int checksum(byte[] bytes, int at) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, at, slotBytes - Integer.BYTES);
    return (int) crc.getValue();
  }

  /** Opens a file for writing, and creates it durably if it is missing. */
  static FileChannel create(Path file) throws IOException {
    Path parent = Objects.requireNonNull(file.getParent());
    createDirectory(parent);
    FileChannel.open(file, CREATE, WRITE).close();
    sync(parent);
    return FileChannel.open(file, WRITE);
  }

  static void createDirectory(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDirectory(parent);
      Files.createDirectory(directory);
      sync(parent);
    }
  }

  private static void sync(Path directory) throws IOException {
    FileChannel opened;
    try {
      opened = FileChannel.open(directory, READ);
    } catch (IOException e) {
      return; // Some file systems can neither open nor sync a directory.
    }
    try (opened) {
      opened.force(true);
    }
  }
}
