package org.raftactors.internal.commands.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.internal.commands.snapshot.FileOperations.Handle;

class SteadilySyncedTest {

  private static final int MIB = 1 << 20;

  /** Notes its size at each sync. */
  private static final class Recording implements Handle {
    final List<Long> synced = new ArrayList<>();
    private long size;

    @Override
    public long size() {
      return size;
    }

    @Override
    public int read(long position, ByteBuffer into) {
      return -1;
    }

    @Override
    public void write(long position, ByteBuffer bytes) {
      size = position + bytes.remaining();
      bytes.position(bytes.limit());
    }

    @Override
    public void truncate(long to) {
      size = to;
    }

    @Override
    public void sync() {
      synced.add(size);
    }

    @Override
    public void close() {}
  }

  @Test
  void largeFile_isSyncedInSteps() throws IOException {
    Recording disk = new Recording();
    try (Handle file = new SteadilySynced(disk)) {
      for (long at = 0; at < 10 * MIB; at += MIB) {
        file.write(at, ByteBuffer.allocate(MIB));
      }
      file.sync();
    }

    assertThat(disk.synced).containsExactly(4L * MIB, 8L * MIB, 10L * MIB);
  }

  @Test
  void snapshotFiles_areSyncedSteadily(@TempDir Path directory) throws IOException {
    try (Handle file = new RealFiles().openOrCreate(directory.resolve("snapshot"))) {
      assertThat(file).isInstanceOf(SteadilySynced.class);
    }
  }
}
