package org.raftactors.cluster.archive;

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
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.archive.Page;
import org.raftactors.core.log.LogPosition;

/**
 * Sorts the pages of many segments into one temporary file for each partition, so that the
 * partitions can be replayed one after the other.
 */
final class Spool {

  /** Takes the pages of a partition in the order of the chain, until it returns false. */
  interface Reader {
    boolean take(Page page) throws IOException;
  }

  private final Path directory;
  private final Map<PartitionId, Long> pages = new TreeMap<>();

  Spool(Path directory) {
    this.directory = directory;
  }

  /**
   * Adds the pages of a segment.
   *
   * @param wanted tells the partitions whose pages are needed
   */
  void add(Segment segment, Predicate<PartitionId> wanted) throws IOException {
    for (Page page : segment.pages()) {
      if (wanted.test(page.partition())) {
        StandardOpenOption mode =
            pages.merge(page.partition(), 1L, Long::sum) == 1
                ? StandardOpenOption.CREATE_NEW
                : StandardOpenOption.APPEND;
        try (OutputStream out =
            Files.newOutputStream(file(page.partition()), mode, StandardOpenOption.WRITE)) {
          ByteBuffer head = ByteBuffer.allocate(20).putLong(page.previous().index());
          out.write(head.putLong(page.previous().term()).putInt(page.bytes().length).array());
          out.write(page.bytes());
        } catch (IOException e) { // A full disk is reported without the name of the file.
          throw e instanceof FileSystemException
              ? e
              : new FileSystemException(file(page.partition()).toString(), null, e.getMessage());
        }
      }
    }
  }

  boolean has(PartitionId partition) {
    return pages.containsKey(partition);
  }

  /** Reads the pages of a partition, once, and deletes them. */
  void drain(PartitionId partition, Reader reader) throws IOException {
    if (!has(partition)) {
      return;
    }
    try (var in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file(partition))))) {
      for (long left = pages.getOrDefault(partition, 0L); left > 0; left--) {
        LogPosition previous = new LogPosition(in.readLong(), in.readLong());
        if (!reader.take(new Page(partition, previous, in.readNBytes(in.readInt())))) {
          break;
        }
      }
    }
    Files.delete(file(partition));
    pages.remove(partition);
  }

  private Path file(PartitionId partition) {
    return directory.resolve(partition + ".log");
  }
}
