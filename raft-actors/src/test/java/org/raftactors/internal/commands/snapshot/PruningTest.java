package org.raftactors.internal.commands.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.internal.core.log.LogPosition;

/** Pruning of a replica's snapshots, whole ones and those that were received in part. */
class PruningTest {

  @TempDir private Path root;

  private Snapshots snapshots;

  @BeforeEach
  void open() throws IOException {
    snapshots = Fixtures.local(root, Fixtures.ONE);
  }

  private List<Path> files(String part) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.getFileName().toString().contains(part)).toList();
    }
  }

  private List<Long> kept() throws IOException {
    return snapshots.list().usable().stream().map(info -> info.position().index()).toList();
  }

  @Test
  void damagedSnapshot_doesNotCountAsKept_untilItIsWrittenAgain() throws IOException {
    Fixtures.write(snapshots, 10, Fixtures.state(10, 200_000));
    SnapshotInfo twenty = Fixtures.write(snapshots, 20, Fixtures.state(20, 200_000));
    Path file = files(twenty.name()).get(0);
    byte[] raw = Files.readAllBytes(file);
    raw[100_000] ^= 1;
    Files.write(file, raw);
    RestoreOutcome<?> outcome =
        Restoring.restore(
            snapshots, info -> true, RestoringTest.Bytes::new, bytes -> {}, () -> false);
    assertThat(outcome.damaged()).hasSize(1);

    Fixtures.write(snapshots, 30, Fixtures.state(30, 10));
    assertThat(snapshots.oldestKept(2, 30)).isEqualTo(10);
    snapshots.prune(2, 30);
    assertThat(kept()).containsExactly(30L, 10L);

    Fixtures.write(snapshots, 20, Fixtures.state(20, 200_000));
    snapshots.prune(2, 30);
    assertThat(kept()).containsExactly(30L, 20L);
  }

  @Test
  void renamedCopy_isNeitherPrunedNorReportedAsDamage() throws IOException {
    String name = Fixtures.write(snapshots, 10, Fixtures.state(10, 10)).name();
    Path file = files(name).get(0);
    Path copy = Files.copy(file, file.resolveSibling(name + "-copy.snapshot"));
    Fixtures.write(snapshots, 20, Fixtures.state(20, 10));

    snapshots.prune(1, 20);

    assertThat(files(name)).containsExactly(copy);
    assertThat(snapshots.list().damaged()).isEmpty();
  }

  @Test
  void folder_isClosedToOthers_whenItIsOpenedAgain() throws IOException {
    Path folder =
        files(Fixtures.write(snapshots, 10, Fixtures.state(10, 10)).name()).get(0).getParent();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    open();
    assertThat(Files.getPosixFilePermissions(folder))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void partialSnapshot_isDeleted_onceTheReplicaHasAppliedAsMuch() throws IOException {
    try (Staging staging = snapshots.stage(new LogPosition(20, 3), 50_000, "ab".repeat(32))) {
      staging.append(new byte[1_000], 0, 1_000);
    }
    snapshots.cleanUp(); // a start leaves it, to go on there
    snapshots.prune(2, 19);
    assertThat(files(".draft")).hasSize(1);
    snapshots.prune(2, 20);
    assertThat(files(".draft")).isEmpty();
  }
}
