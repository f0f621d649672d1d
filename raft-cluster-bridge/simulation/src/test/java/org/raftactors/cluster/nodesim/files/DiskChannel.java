package org.raftactors.cluster.nodesim.files;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.FileSystemException;
import java.nio.file.OpenOption;
import java.nio.file.ReadOnlyFileSystemException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.files.SimulatedDisk.Operation;

/** An open file or directory of a simulated process. */
final class DiskChannel extends FileChannel {
  private final DiskPath path;
  private final DiskView view;
  private final Volume volume;
  private final Inode inode;
  private final boolean readable;
  private final boolean writable;
  private final boolean appends;
  private final boolean syncsEachWrite;
  private long position;

  DiskChannel(Place place, boolean writable, Set<? extends OpenOption> options) throws IOException {
    this.path = place.path();
    this.view = path.getFileSystem();
    this.volume = place.volume();
    this.inode = place.existing();
    this.readable = options.contains(READ) || !writable;
    this.writable = writable;
    this.appends = options.contains(APPEND);
    this.syncsEachWrite = options.contains(SYNC) || options.contains(DSYNC);
    if (!view.isReadOnly()) {
      inode.references++;
      view.channels().add(this);
    }
  }

  private void checkOpen() throws ClosedChannelException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
  }

  private void admit(Operation operation) throws IOException {
    checkOpen();
    if (operation == Operation.READ && !readable) {
      throw new NonReadableChannelException();
    }
    if (operation == Operation.WRITE && !writable) {
      throw new NonWritableChannelException();
    }
    try {
      view.admit(operation, path);
    } catch (FileSystemException e) {
      // The errors of a real channel do not name the file.
      throw new IOException(e.getReason(), e);
    }
    checkOpen();
  }

  private static void checkNotNegative(long value) {
    if (value < 0) {
      throw new IllegalArgumentException("negative position or size: " + value);
    }
  }

  @Override
  public int read(ByteBuffer into, long at) throws IOException {
    checkNotNegative(at);
    admit(Operation.READ);
    if (inode.directory) {
      throw new IOException("Is a directory");
    }
    return inode.content.read(at, into);
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    int count = read(into, position);
    position += Math.max(0, count);
    return count;
  }

  @Override
  public long read(ByteBuffer[] buffers, int offset, int length) throws IOException {
    long total = 0;
    for (int i = offset; i < offset + length; i++) {
      int count = read(buffers[i]);
      if (count < 0) {
        return total == 0 ? -1 : total;
      }
      total += count;
    }
    return total;
  }

  @Override
  public int write(ByteBuffer bytes, long at) throws IOException {
    checkNotNegative(at);
    admit(Operation.WRITE);
    int count = volume.write(inode, appends ? inode.content.size() : at, bytes);
    if (syncsEachWrite) {
      force(true);
    }
    return count;
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    int count = write(bytes, position);
    position += count;
    return count;
  }

  @Override
  public long write(ByteBuffer[] buffers, int offset, int length) throws IOException {
    long total = 0;
    for (int i = offset; i < offset + length; i++) {
      total += write(buffers[i]);
      if (buffers[i].hasRemaining()) {
        break;
      }
    }
    return total;
  }

  @Override
  public long position() throws IOException {
    checkOpen();
    return appends ? size() : position;
  }

  @Override
  public FileChannel position(long newPosition) throws IOException {
    checkNotNegative(newPosition);
    checkOpen();
    position = newPosition;
    return this;
  }

  @Override
  public long size() throws IOException {
    checkOpen();
    return inode.content.size();
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    checkNotNegative(size);
    admit(Operation.WRITE);
    volume.truncate(inode, size);
    position = Math.min(position, size);
    return this;
  }

  @Override
  public void force(boolean metadata) throws IOException {
    admit(Operation.SYNC);
    volume.sync(inode);
  }

  @Override
  public long transferTo(long at, long count, WritableByteChannel target) {
    throw new UnsupportedOperationException("a simulated channel only reads and writes buffers");
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long at, long count) {
    throw new UnsupportedOperationException("a simulated channel only reads and writes buffers");
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long at, long size) {
    throw new UnsupportedOperationException("a simulated file cannot be mapped");
  }

  @Override
  public FileLock lock(long at, long size, boolean shared) throws IOException {
    FileLock lock = tryLock(at, size, shared);
    if (lock == null) {
      throw new IllegalStateException("waiting for the lock of " + path + " would block forever");
    }
    return lock;
  }

  @Override
  public @Nullable FileLock tryLock(long at, long size, boolean shared) throws IOException {
    checkOpen();
    if (view.isReadOnly()) {
      throw new ReadOnlyFileSystemException();
    }
    if (shared ? !readable : !writable) {
      throw shared ? new NonReadableChannelException() : new NonWritableChannelException();
    }
    List<FileLock> others = inode.locks.stream().filter(each -> each.overlaps(at, size)).toList();
    if (others.stream().anyMatch(each -> ((DiskChannel) each.channel()).view == view)) {
      throw new OverlappingFileLockException();
    }
    if (others.stream().anyMatch(each -> !shared || !each.isShared())) {
      return null;
    }
    FileLock lock =
        new FileLock(this, at, size, shared) {
          @Override
          public boolean isValid() {
            return inode.locks.contains(this);
          }

          @Override
          public void release() throws IOException {
            checkOpen();
            inode.locks.remove(this);
          }
        };
    inode.locks.add(lock);
    return lock;
  }

  @Override
  protected void implCloseChannel() {
    if (view.channels().remove(this)) {
      inode.locks.removeIf(lock -> lock.channel() == this);
      volume.release(inode);
    }
  }
}
