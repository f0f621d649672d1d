package org.raftactors.internal.commands.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.LocalSnapshotStore;

/** Snapshot files as a replica writes them. */
public final class StoredSnapshots {

  private StoredSnapshots() {}

  public static Path write(Path root, ReplicaSpec spec, SnapshotHeader header, String state)
      throws IOException {
    LocalSnapshotStore store =
        LocalSnapshotStore.open(ProcessEnvironment.real(), root, spec, new RealFiles(), 0);
    return store.snapshot(
        new Snapshots(spec, store)
            .write(header, out -> out.write(state.getBytes(UTF_8)), () -> false)
            .name());
  }
}
