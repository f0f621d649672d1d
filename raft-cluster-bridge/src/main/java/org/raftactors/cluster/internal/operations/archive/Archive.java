package org.raftactors.cluster.internal.operations.archive;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.List;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The objects of one cluster in a store. Their names begin with its id and a dot. All calls block.
 *
 * <p>With the default settings, an archive has about 130,000 objects. The manual has the requests
 * of a month. Each run of the command {@code status} adds 130 requests for its listing, and up to
 * 1,100 reads. A new archiver lists the store and reads up to 360 objects before it stores its
 * first point.
 */
record Archive(BackupStore store, String cluster) {

  /** Opens an object. Only the end of its bytes means damage, and no failure of its stream. */
  InputStream get(Object name) throws IOException {
    try {
      return new FilterInputStream(store.get(cluster + "." + name)) {
        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
          try {
            return in.read(into, offset, length);
          } catch (EOFException e) {
            throw new IOException("the download of %s has broken: %s".formatted(name, e), e);
          }
        }
      };
    } catch (NoSuchFileException e) {
      throw new DamagedObjectException(name, "it is not in " + store, e);
    }
  }

  void put(Object name, InputStream content, long size) throws IOException {
    store.put(cluster + "." + name, content, size);
  }

  void delete(Object name) throws IOException {
    store.delete(cluster + "." + name);
  }

  /** Reads a whole segment, and checks its hash. */
  Segment segment(SegmentName name) throws IOException {
    try (InputStream in = get(name)) {
      return Segment.read(in, name, true);
    }
  }

  /** Reads only the table of a segment, as it is stored. */
  Table table(SegmentName name) throws IOException {
    try (InputStream in = get(name)) {
      return Segment.read(in, name, false).table();
    }
  }

  /** Stores a segment, reads it back, and returns its size. */
  long write(Segment segment) throws IOException {
    List<byte[]> parts = segment.encode();
    long size = parts.stream().mapToLong(part -> part.length).sum();
    put(
        segment.table().name(),
        new SequenceInputStream(
            Collections.enumeration(parts.stream().map(ByteArrayInputStream::new).toList())),
        size);
    var unused = segment(segment.table().name());
    return size;
  }

  /** Opens a base, which can be read only once, and from its first byte to its last. */
  SnapshotStore.Content base(BaseName name, long size) throws IOException {
    InputStream in = get(name);
    return new SnapshotStore.Content() {
      private long next;

      @Override
      public long size() {
        return size;
      }

      @Override
      @SuppressWarnings("ByteBufferBackingArray") // Snapshots are read into buffers on the heap.
      public int read(long position, ByteBuffer into) throws IOException {
        if (position != next) {
          throw new IllegalStateException(name + " is read at " + position + " instead of " + next);
        }
        int read = in.read(into.array(), into.arrayOffset() + into.position(), into.remaining());
        next += Math.max(0, read);
        into.position(into.position() + Math.max(0, read));
        return read;
      }

      @Override
      public void close() throws IOException {
        in.close();
      }
    };
  }

  /** Reads the header of a base, and checks that it is the snapshot that its name promises. */
  ForeignSnapshot open(BaseName name, SnapshotStore.Content content) throws IOException {
    ForeignSnapshot snapshot = ForeignSnapshot.open(name.toString(), content);
    SnapshotHeader header = snapshot.header();
    if (!header.clusterId().equals(cluster)
        || !header.partition().equals(name.partition())
        || header.base().position().index() != name.index()) {
      throw new DamagedObjectException(name, "it is another snapshot", null);
    }
    return snapshot;
  }
}
