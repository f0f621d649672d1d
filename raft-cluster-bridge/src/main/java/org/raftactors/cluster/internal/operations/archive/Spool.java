package org.raftactors.cluster.internal.operations.archive;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.archive.Page;
import org.raftactors.internal.commands.archive.PointDigest;
import org.raftactors.internal.core.log.LogPosition;

/**
 * Sorts the pages of many segments into one temporary file for each partition, so that the
 * partitions can be replayed one after the other.
 */
final class Spool {

  /** Takes the pages of a partition in the order of the chain, until it returns false. */
  interface Reader {
    boolean take(Page page) throws IOException;
  }

  /** The replicas' digest at the end of a partition's line in a segment. */
  record Mark(long millis, long index, PointDigest writes) {}

  private final Path directory;
  private final Map<PartitionId, Long> records = new TreeMap<>();

  Spool(Path directory) {
    this.directory = directory;
  }

  /**
   * Adds the pages of a segment, and then its digests.
   *
   * @param wanted tells the partitions whose pages are needed
   */
  void add(Segment segment, Predicate<PartitionId> wanted) throws IOException {
    for (Page page : segment.pages()) {
      if (wanted.test(page.partition())) {
        ByteBuffer head = ByteBuffer.allocate(21).put((byte) 0).putLong(page.previous().index());
        append(
            page.partition(),
            head.putLong(page.previous().term()).putInt(page.bytes().length).array(),
            page.bytes());
      }
    }
    for (Line line : segment.table().lines().values()) {
      PointDigest writes = line.writes();
      if (writes != null && has(line.id())) {
        ByteBuffer mark = ByteBuffer.allocate(33).put((byte) 1);
        mark.putLong(segment.table().name().millis()).putLong(line.lastIndex());
        append(line.id(), mark.putLong(writes.origin()).putLong(writes.value()).array());
      }
    }
  }

  private void append(PartitionId partition, byte[]... parts) throws IOException {
    StandardOpenOption mode =
        records.merge(partition, 1L, Long::sum) == 1
            ? StandardOpenOption.CREATE_NEW
            : StandardOpenOption.APPEND;
    try (OutputStream out =
        Files.newOutputStream(file(partition), mode, StandardOpenOption.WRITE)) {
      for (byte[] part : parts) {
        out.write(part);
      }
    } catch (IOException e) { // A full disk is reported without the name of the file.
      throw e instanceof FileSystemException
          ? e
          : new FileSystemException(file(partition).toString(), null, e.getMessage());
    }
  }

  boolean has(PartitionId partition) {
    return records.containsKey(partition);
  }

  /** Reads the pages of a partition, once, and deletes them. */
  void drain(PartitionId partition, Reader reader, Consumer<Mark> marks) throws IOException {
    if (!has(partition)) {
      return;
    }
    try (var in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file(partition))))) {
      for (long left = records.getOrDefault(partition, 0L); left > 0; left--) {
        if (in.readBoolean()) {
          marks.accept(
              new Mark(
                  in.readLong(), in.readLong(), new PointDigest(in.readLong(), in.readLong())));
          continue;
        }
        LogPosition previous = new LogPosition(in.readLong(), in.readLong());
        if (!reader.take(new Page(partition, previous, in.readNBytes(in.readInt())))) {
          break;
        }
      }
    }
    Files.delete(file(partition));
    records.remove(partition);
  }

  private Path file(PartitionId partition) {
    return directory.resolve(partition + ".log");
  }
}
