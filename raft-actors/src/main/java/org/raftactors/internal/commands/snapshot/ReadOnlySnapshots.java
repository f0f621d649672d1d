package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.LocalSnapshotStore;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The snapshot files of a replica that does not run. Creates and removes nothing, not even drafts.
 */
public final class ReadOnlySnapshots {

  private final LocalSnapshotStore store;
  private final Snapshots snapshots;

  /**
   * Opens nothing yet.
   *
   * @param root the directory of the snapshots of all replicas
   * @param spec the replica
   */
  public ReadOnlySnapshots(Path root, ReplicaSpec spec) {
    this.store =
        LocalSnapshotStore.at(ProcessEnvironment.ofCaller(), root, spec, new RealFiles(), 0);
    this.snapshots = new Snapshots(spec, store);
  }

  /** {@return the directory of the replica, which may be missing} */
  public Path directory() {
    return store.directory();
  }

  /**
   * Finds the file of a snapshot.
   *
   * @param name of the snapshot
   * @return its file
   */
  public Path file(String name) {
    return store.snapshot(name);
  }

  /**
   * Looks at the beginning and the end of each snapshot.
   *
   * @return usable and damaged snapshots
   * @throws IOException if the files cannot be read
   */
  public Snapshots.Listing list() throws IOException {
    return Files.notExists(directory())
        ? new Snapshots.Listing(List.of(), List.of())
        : snapshots.list();
  }

  /**
   * {@return the stored verdict, if the replica is outvoted}
   *
   * @throws IOException if the directory cannot be read
   */
  public Optional<Outvoted> verdict() throws IOException {
    return Files.notExists(directory()) ? Optional.empty() : snapshots.verdict();
  }

  /**
   * Reads all of a snapshot. A damaged one is listed as such from then on.
   *
   * @param info the snapshot
   * @return true if it is undamaged
   * @throws IOException if the file cannot be read
   */
  public boolean isIntact(SnapshotInfo info) throws IOException {
    try {
      snapshots.verify(info);
      return true;
    } catch (UnusableSnapshotException e) {
      return false;
    }
  }

  /**
   * Reads the key range in a snapshot.
   *
   * @param snapshot an intact one
   * @return empty if no split or merge had changed it
   * @throws IOException if it cannot be read
   */
  public Optional<Span> range(SnapshotInfo snapshot) throws IOException {
    try (SnapshotStore.Content content = store.open(snapshot.name())) {
      return ForeignSnapshot.open(snapshot.name(), content).exactlyOnceState(0).range();
    }
  }

  /** Opens the bytes of a snapshot, which the caller closes. */
  public SnapshotStore.Content open(SnapshotInfo info) throws IOException {
    return store.open(info.name());
  }
}
