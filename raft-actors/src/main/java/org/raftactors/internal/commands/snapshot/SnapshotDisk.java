package org.raftactors.internal.commands.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SnapshotSettings;
import org.raftactors.snapshot.LocalSnapshotStore;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The disk on which the default store keeps snapshots. Every method blocks, and changes no file.
 *
 * @param process resolves the directory
 * @param settings name the store, its directory, and the space that must stay free
 */
public record SnapshotDisk(ProcessEnvironment process, SnapshotSettings settings) {

  /**
   * {@return the bytes that further snapshots may use} That is the highest value if the application
   * has a store of its own, whose space is unknown.
   *
   * @throws IOException if the disk does not tell its free space
   */
  public long room() throws IOException {
    if (!isLocal()) {
      return Long.MAX_VALUE;
    }
    Path existing = process.path(settings.directory()).toAbsolutePath();
    while (Files.notExists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return Math.max(0, new RealFiles().usableBytes(existing) - settings.minFreeDisk());
  }

  /**
   * {@return the size of the largest snapshot of a replica, or 0 if none is known}
   *
   * @param replica may be running
   * @throws IOException if its snapshots cannot be listed
   */
  public long largest(ReplicaSpec replica) throws IOException {
    if (!isLocal()) {
      return 0;
    }
    SnapshotStore store =
        LocalSnapshotStore.at(
            process, process.path(settings.directory()), replica, new RealFiles(), 0);
    long largest = 0;
    try {
      for (String name : store.names()) {
        try (SnapshotStore.Content content = store.open(name)) {
          largest = Math.max(largest, content.size());
        }
      }
    } catch (NoSuchFileException e) {
      return largest; // the replica has no directory yet, or has just deleted an older snapshot
    }
    return largest;
  }

  private boolean isLocal() {
    return settings.store().equals(LocalSnapshotStore.Factory.class.getName());
  }
}
