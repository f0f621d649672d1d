package org.raftactors.internal.commands.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.backup.BackupContents;
import org.raftactors.internal.commands.snapshot.SnapshotFiles;

/** A backup during which p2 is merged into p1, p1 is split, and which has a named partition. */
@Tag("long")
class ReshapedBackupTest {

  private static final BackupLayout LAYOUT =
      new BackupLayout(
          2,
          5,
          List.of(
              new BackupLayout.Member(new PartitionId(1), 4, 0, 9, ""),
              new BackupLayout.Member(new PartitionId(5), 4, 10, -1, ""),
              new BackupLayout.Member(new PartitionId(3), 1, 0, 0, "z\u00e4hler")));

  @TempDir private Path root;

  private static final class Selection implements BackupSelection {
    private final List<Taken> snapshots = new ArrayList<>();
    private List<PartitionId> marked = List.of();
    private int given;

    /** The application is created while the backup is taken. */
    @Override
    public List<PartitionId> ofApplications() {
      return given > 1 ? marked : List.of();
    }

    @Override
    public String clusterId() {
      return "c";
    }

    @Override
    public int initialPartitions() {
      return 2;
    }

    @Override
    public boolean isReshaped() {
      return given > 1;
    }

    @Override
    public CompletionStage<Optional<Taken>> next() {
      return CompletableFuture.completedStage(snapshots.stream().skip(given++).findFirst());
    }

    @Override
    public Optional<BackupLayout> layout() {
      return Optional.of(LAYOUT);
    }
  }

  private Path write(PartitionId... marked) throws IOException {
    Selection selection = new Selection();
    selection.marked = List.of(marked);
    for (int partition : List.of(1, 1, 5, 3)) {
      byte[] bytes = SnapshotFiles.bytes(root, "c", partition, 10L + selection.snapshots.size(), 8);
      selection.snapshots.add(
          new BackupSelection.Taken(new PartitionId(partition), SnapshotFiles.content(bytes)));
    }
    Path file = root.resolve("backup");
    BackupFile.write(BackupStream.of(selection, 0), file);
    return file;
  }

  @Test
  void reader_getsOnlyTheSnapshotsThatCount() throws IOException {
    Path file = write();
    List<Long> indexes = new ArrayList<>();
    BackupContents contents =
        BackupFile.read(file, (header, state) -> indexes.add(header.base().position().index()));
    assertThat(indexes).containsExactly(11L, 12L, 13L);
    assertThat(contents.parts())
        .extracting(part -> part.partition().value())
        .containsExactly(1L, 3L, 5L);
    assertThat(contents.layout()).contains(LAYOUT);
    assertThat(BackupFile.look(file))
        .isEqualTo(contents.label())
        .returns(3, BackupLabel::partitions);
  }

  @Test
  void partitionsOfApplications_areMarked_byATrailerThatEarlierReleasesRefuse() throws IOException {
    assertThat(BackupSnapshots.ofApplications(write())).isEmpty();
    Files.delete(root.resolve("backup"));
    Path file = write(new PartitionId(3));
    assertThat(BackupFile.verify(file).layout()).contains(LAYOUT);
    assertThat(BackupSnapshots.ofApplications(file)).containsExactly(new PartitionId(3));
    byte[] bytes = Files.readAllBytes(file);
    assertThat(bytes[bytes.length - BackupFormat.TRAILER_BYTES]).isEqualTo((byte) 124);
  }

  @Test
  void backup_isRefused_whenCutOffOrChangedAnywhere() throws IOException {
    Path file = write();
    byte[] whole = Files.readAllBytes(file);
    for (int at = 0; at < whole.length; at++) {
      byte[] changed = whole.clone();
      changed[at] ^= (byte) (1 << (at % 8));
      for (byte[] bytes : List.of(changed, Arrays.copyOf(whole, at))) {
        Files.write(file, bytes);
        assertThatThrownBy(() -> BackupFile.verify(file))
            .as("byte %d", at)
            .isInstanceOf(UnusableBackupException.class);
      }
    }
  }
}
