package org.raftactors.persistence.rocksdb.internal.segments;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The files of a data directory. Tests put a disk that loses power in its place. All methods fail
 * with an {@link UncheckedIOException}.
 */
public interface SegmentFiles {

  /** An open file. */
  interface Open extends AutoCloseable {
    /** Fills the buffer, unless the file ends earlier. */
    void read(ByteBuffer target, long position);

    void write(ByteBuffer source, long position);

    /** Makes the content and the size durable. */
    void sync();

    long size();

    @Override
    void close();
  }

  /** The ways to open a file. {@code CREATE} empties a file that exists. */
  enum Mode {
    READ,
    WRITE,
    CREATE
  }

  Path directory();

  List<String> names();

  Open open(String name, Mode mode);

  /** Replaces a file that has the new name. */
  void rename(String from, String to);

  /** Deletes a file if it exists. */
  void delete(String name);

  /** Makes creations, renamings and deletions durable. */
  void syncNames();

  long usableBytes();
}
