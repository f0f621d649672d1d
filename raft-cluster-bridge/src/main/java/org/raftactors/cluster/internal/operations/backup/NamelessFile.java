package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.FullDisk;
import org.raftactors.internal.support.util.PosixFiles;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Bytes on disk that nobody else sees: the system deletes the file as soon as it is closed, also by
 * a crash. Used by one thread at a time, which may block.
 */
final class NamelessFile implements SnapshotStore.Content {

  /** Names are used again by the next run, which clears what a crash may leave of one. */
  private final Room room;

  private final FileChannel channel;

  private NamelessFile(Room room, FileChannel channel) {
    this.room = room;
    this.channel = channel;
  }

  /** The space on a disk of which a part must stay free. */
  private record Room(Path directory, FileStore disk, long minFreeDisk) {

    void check(long bytes) throws IOException {
      long free = disk.getUsableSpace();
      if (minFreeDisk > 0 && free - bytes < minFreeDisk) {
        throw new IOException(
            "no room in %s for %d bytes of a snapshot from another node: %d bytes are free, raft-actors.partition.snapshot-min-free-disk = %d"
                .formatted(directory, bytes, free, minFreeDisk));
      }
    }
  }

  /**
   * Makes an empty one.
   *
   * @param place a directory, made if there is none
   * @param minFreeDisk bytes on its disk that must stay free
   * @param sizeBytes size that it will have
   * @throws IOException also if the disk has no room for that
   */
  static NamelessFile create(
      ProcessEnvironment process, String place, long minFreeDisk, long sizeBytes)
      throws IOException {
    Path directory = process.path(place);
    NodeDirectory.create(directory);
    Room room = new Room(directory, Files.getFileStore(directory), minFreeDisk);
    room.check(sizeBytes);
    return new NamelessFile(
        room,
        FileChannel.open(
            directory.resolve("borrowed-" + process.nextNumber() + ".tmp"),
            Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE),
            PosixFiles.permissions("rw-------")));
  }

  /** Adds bytes at the end. */
  void append(ByteBuffer bytes) throws IOException {
    room.check(bytes.remaining());
    long at = channel.size();
    try {
      while (bytes.hasRemaining()) {
        at += channel.write(bytes, at);
      }
    } catch (IOException e) {
      throw FullDisk.named(e, room.directory());
    }
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public int read(long position, ByteBuffer into) throws IOException {
    return channel.read(into, position);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
