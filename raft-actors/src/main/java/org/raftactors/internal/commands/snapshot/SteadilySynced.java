package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.raftactors.internal.commands.snapshot.FileOperations.Handle;

/**
 * A file that is also synced while it is being written. A single sync at the end of a large
 * snapshot would hand all its bytes to the disk at once. The syncs of the logs would wait for these
 * bytes, and the node's leaders would step down as if the disk hung.
 */
final class SteadilySynced implements Handle {

  private static final long STEP_BYTES = 4 << 20;

  private final Handle file;
  private long unsynced;

  SteadilySynced(Handle file) {
    this.file = file;
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public int read(long position, ByteBuffer into) throws IOException {
    return file.read(position, into);
  }

  @Override
  public void write(long position, ByteBuffer bytes) throws IOException {
    unsynced += bytes.remaining();
    file.write(position, bytes);
    if (unsynced >= STEP_BYTES) {
      sync();
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    file.truncate(size);
  }

  @Override
  public void sync() throws IOException {
    file.sync();
    unsynced = 0;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
