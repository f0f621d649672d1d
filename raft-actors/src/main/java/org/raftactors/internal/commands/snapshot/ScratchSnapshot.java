package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotView;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.LocalSnapshotStore;
import org.raftactors.snapshot.SnapshotStore;

/** Writes a snapshot that belongs to no replica, and that lasts only until it is closed. */
public final class ScratchSnapshot {

  private ScratchSnapshot() {}

  /** Writes a view below a directory, as {@link Snapshots#write} does, and opens the result. */
  public static SnapshotStore.Content write(
      Path root,
      ReplicaSpec spec,
      SnapshotHeader header,
      SnapshotView view,
      BooleanSupplier cancelled)
      throws IOException {
    var store =
        LocalSnapshotStore.at(ProcessEnvironment.ofCaller(), root, spec, new RealFiles(), 0);
    Files.createDirectories(store.directory());
    String name = new Snapshots(spec, store).write(header, view, cancelled).name();
    SnapshotStore.Content content = store.open(name);
    store.delete(name);
    return content;
  }
}
