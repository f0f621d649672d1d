package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.backup.BackupContents;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.commands.backup.BackupSelection;
import org.raftactors.internal.commands.backup.BackupStream;

/** Gives the snapshots of a restore point to a backup, and replays each when its turn comes. */
final class PointBackup implements BackupSelection {

  private final String cluster;
  private final Table point;
  private final Replays replays;
  private final boolean uneven;
  private final boolean mayHaveOtherWrites;
  private @Nullable Iterator<Line> left;

  PointBackup(
      String cluster, Table point, Replays replays, boolean uneven, boolean mayHaveOtherWrites) {
    this.cluster = cluster;
    this.point = point;
    this.replays = replays;
    this.uneven = uneven;
    this.mayHaveOtherWrites = mayHaveOtherWrites;
  }

  /** Writes the backup, which is verified before it gets its name. */
  BackupContents write(Path file) throws IOException {
    try (InputStream stream = BackupStream.of(this, point.name().millis())) {
      return BackupFile.write(stream, file);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public CompletionStage<Optional<Taken>> next() {
    try {
      if (left == null) { // Not earlier, so that a file that cannot be written is refused at once.
        Map<PartitionId, Start> starts = new TreeMap<>();
        point.lines().forEach((id, line) -> starts.put(id, line.start()));
        replays.fetch(starts, uneven);
        left = point.lines().values().iterator();
      }
      if (!left.hasNext()) {
        replays.conclude();
        return CompletableFuture.completedStage(Optional.empty());
      }
      Line line = left.next();
      return CompletableFuture.completedStage(
          Optional.of(new Taken(line.id(), replays.snapshot(line, uneven))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String clusterId() {
    return cluster;
  }

  @Override
  public int initialPartitions() {
    return point.initialPartitions();
  }

  @Override
  public boolean isReshaped() {
    return true;
  }

  @Override
  public boolean isEven() {
    return point.even() && !uneven && !mayHaveOtherWrites;
  }

  @Override
  public int level() {
    return point.level();
  }

  @Override
  public Optional<BackupLayout> layout() {
    List<BackupLayout.Member> members =
        point.lines().values().stream()
            .map(line -> line.place().member())
            .sorted(
                Comparator.comparing((BackupLayout.Member each) -> !each.hasRange())
                    .thenComparing(BackupLayout.Member::first, Long::compareUnsigned))
            .toList();
    return Optional.of(new BackupLayout(point.initialPartitions(), point.lastPartition(), members));
  }

  @Override
  public List<PartitionId> ofApplications() {
    return point.lines().values().stream()
        .filter(line -> line.place().isOfApplication())
        .map(Line::id)
        .toList();
  }
}
