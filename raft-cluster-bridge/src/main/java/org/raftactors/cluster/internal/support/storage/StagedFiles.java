package org.raftactors.cluster.internal.support.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SnapshotSettings;
import org.raftactors.internal.support.util.PosixFiles;
import org.raftactors.snapshot.LocalSnapshotStore;
import org.raftactors.snapshot.SnapshotStore;

/**
 * A node's copies of the sources of merges, in a directory that is made with the first of them. A
 * copy is a draft until all of it is verified and durable; a crash leaves the draft, to be
 * continued. Every method blocks. Different copies may be used by different threads at once.
 */
public final class StagedFiles {

  private final ProcessEnvironment process;
  private final Path directory;
  private final long minFreeDisk;

  /**
   * Touches no file yet.
   *
   * @param process resolves the directory
   * @param settings of the node's snapshots
   * @param storeId tells apart nodes that share a directory for snapshots
   */
  public StagedFiles(ProcessEnvironment process, SnapshotSettings settings, String storeId) {
    this(process, process.path(settings.directory()), storeId, settings.minFreeDisk());
  }

  private StagedFiles(
      ProcessEnvironment process, Path snapshots, String storeId, long minFreeDisk) {
    this.process = process;
    this.directory = snapshots.resolve("staged-" + storeId);
    this.minFreeDisk = minFreeDisk;
  }

  /** Finds the copies of a stopped node, below the directory of its snapshots. */
  public static StagedFiles below(Path snapshots, String storeId) {
    return new StagedFiles(ProcessEnvironment.ofCaller(), snapshots, storeId, 0);
  }

  public Path directory() {
    return directory;
  }

  private SnapshotStore store() throws IOException {
    return LocalSnapshotStore.in(process, directory, minFreeDisk);
  }

  /** Lists the whole copies by plan, unchecked. Changes nothing. */
  public List<StagedCopy> copies() throws IOException {
    return Files.notExists(directory)
        ? List.of()
        : store().names().stream()
            .flatMap(name -> StagedCopy.named(name).stream())
            .sorted(Comparator.comparingLong(StagedCopy::plan))
            .toList();
  }

  /** Opens one of the {@link #copies}. */
  public SnapshotStore.Content openCopy(StagedCopy copy) throws IOException {
    return store().open(copy.name());
  }

  /** Opens the whole copy of a source, if there is one. */
  public Optional<SnapshotStore.Content> open(MergeSource source) throws IOException {
    for (String name : store().names()) {
      if (StagedCopy.named(name).filter(copy -> copy.source().equals(source)).isPresent()) {
        return Optional.of(store().open(name));
      }
    }
    return Optional.empty();
  }

  /** Reads all of a copy, and deletes it if it is damaged. Returns empty if none is left. */
  public Optional<SnapshotHeader> verify(StagedCopy copy, String clusterId) throws IOException {
    if (!store().names().contains(copy.name())) {
      return Optional.empty();
    }
    PosixFiles.syncDirectory(directory); // A killed process may have left the name unsynced.
    try (SnapshotStore.Content content = store().open(copy.name())) {
      return Optional.of(verified(copy, clusterId, content));
    } catch (UnusableSnapshotException e) {
      store().delete(copy.name());
      throw e;
    }
  }

  /**
   * Opens the draft of a copy, with the bytes that it has got of the same snapshot before.
   *
   * @param fingerprint hexadecimal digits that tell the snapshots of a source apart
   */
  public SnapshotStore.Draft draft(StagedCopy copy, String fingerprint, long sizeBytes)
      throws IOException {
    SnapshotStore store = store();
    String name = copy.name() + "." + fingerprint;
    for (String other : store.drafts()) {
      if (!other.equals(name) && StagedCopy.named(other).equals(Optional.of(copy))) {
        store.deleteDraft(other);
      }
    }
    SnapshotStore.Draft draft = store.draft(name);
    try {
      draft.expect(sizeBytes);
      return draft;
    } catch (IOException e) {
      draft.close();
      throw e;
    }
  }

  /**
   * Verifies a full draft and makes it the copy, durably. One that is not the source is deleted.
   */
  public SnapshotHeader publish(StagedCopy copy, String clusterId, SnapshotStore.Draft draft)
      throws IOException {
    try {
      SnapshotHeader header = verified(copy, clusterId, draft);
      draft.publish(copy.name());
      return header;
    } catch (UnusableSnapshotException e) {
      draft.discard();
      throw e;
    }
  }

  private static SnapshotHeader verified(
      StagedCopy copy, String clusterId, SnapshotStore.Content content) throws IOException {
    ForeignSnapshot snapshot = ForeignSnapshot.open(copy.name(), content);
    SnapshotHeader header = snapshot.header();
    if (!header.clusterId().equals(clusterId) || !copy.source().isIn(header)) {
      throw new UnusableSnapshotException(
          copy.name(),
          "it is of %s of cluster %s with %s, and must be of %s of cluster %s"
              .formatted(
                  header.partition(),
                  header.clusterId(),
                  header.base().configuration().fence(),
                  copy.source(),
                  clusterId));
    }
    snapshot.verify();
    return header;
  }

  /** Deletes the copies and drafts that are not needed. Returns true if any is left. */
  public boolean retain(Predicate<StagedCopy> needed) throws IOException {
    if (Files.notExists(directory)) {
      return false;
    }
    SnapshotStore store = store();
    for (String name : store.names()) {
      if (StagedCopy.named(name).filter(needed).isEmpty()) {
        store.delete(name);
      }
    }
    for (String name : store.drafts()) {
      if (StagedCopy.named(name).filter(needed).isEmpty()) {
        store.deleteDraft(name);
      }
    }
    return !store.names().isEmpty() || !store.drafts().isEmpty();
  }
}
