package org.raftactors.cluster.scenarios.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.StandbyStatus;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.operations.backup.RestoreRefusedException;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.backup.BackupLabel;

/** A standby follows the backups of a real cluster, which is lost. */
@Tag("release")
@Tag("nodes")
class StandbyTest {

  private static final List<BackupLabel> LABELS = new ArrayList<>();

  @TempDir static Path source;
  @TempDir Path directory;
  @TempDir Path archive;

  @BeforeAll
  static void writeAndBackUp() throws IOException {
    try (RealCluster primary = new RealCluster(source, "old")) {
      primary.up("old");
      primary.awaitReady();
      for (int i = 0; i < 5; i++) {
        // Without ids, the backups have the first format, which a standby must still follow.
        primary.putWithoutId("old", "key" + i, "text" + i);
        try (InputStream stream = primary.get("old").node().backup(LONG)) {
          LABELS.add(BackupFile.write(stream, source.resolve("backup" + i)).label());
        }
      }
    }
  }

  private String add(int backup) throws IOException {
    return new BackupArchive(BackupStore.inDirectory(archive), 9, directory)
        .add(() -> Files.newInputStream(source.resolve("backup" + backup)))
        .toString();
  }

  /** A new object each time, as after a restart. */
  private Standby standby() {
    return new Standby(directory.resolve("standby"));
  }

  private StandbyStatus follow() throws IOException {
    return standby().follow(BackupStore.inDirectory(archive));
  }

  private Path copy(String name) {
    return directory.resolve("standby/backups").resolve(name);
  }

  private static void damage(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  private void loseArchive() throws IOException {
    for (String name : NodeDirectory.entries(archive)) {
      Files.delete(archive.resolve(name));
    }
  }

  @Test
  void promotedMachines_serveAllOfTheirCommonBackup_afterClusterAndArchiveAreLost()
      throws IOException {
    Standby ahead = new Standby(directory.resolve("ahead"));
    add(2);
    add(3);
    follow();
    add(4);
    ahead.follow(BackupStore.inDirectory(archive));
    loseArchive();
    assertThat(follow().newest()).contains(LABELS.get(3));

    ahead.promote(directory.resolve("n2"), standby().promote(directory.resolve("n1")).label().id());

    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      cluster.up("n1");
      cluster.up("n2");
      cluster.awaitReady();
      assertThat(
              IntStream.range(0, 5)
                  .mapToObj(i -> cluster.read("n2", "key" + i, ReadLevel.LINEARIZABLE)))
          .containsExactly("text0", "text1", "text2", "text3", "(none)");
      cluster.put("n1", "key4", "new");
      assertThat(done(cluster.get("n1").started()).clusterId())
          .isNotEqualTo(LABELS.get(3).clusterId());
    }
    try (NodeData data = NodeData.open(directory.resolve("n1"))) {
      assertThat(data.verify()).isEmpty();
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void filesThatRootWrites_belongToTheOwnerOfTheStandby() throws IOException {
    Path root = Files.createDirectory(directory.resolve("standby"));
    Files.setAttribute(root, "unix:uid", 65534);
    add(0);
    follow();
    standby().promote(directory.resolve("n1"));

    try (Stream<Path> files = Files.walk(root)) {
      assertThat(files)
          .hasSize(5)
          .allSatisfy(each -> assertThat(Files.getAttribute(each, "unix:uid")).isEqualTo(65534));
    }
  }

  @Test
  void threeCopies_stay_afterCrashesLeftParts() throws IOException {
    String first = add(0);
    follow();
    List<String> later = List.of(add(1), add(2), add(3));
    Files.writeString(copy(first + ".part"), "half");
    Files.writeString(copy(later.get(2) + ".part"), "half");
    assertThat(follow()).isEqualTo(new StandbyStatus(Optional.of(LABELS.get(3)), false, List.of()));
    assertThat(NodeDirectory.entries(copy(""))).isEqualTo(later);
  }

  @Test
  void badBackups_pushOutNoGoodCopy() throws IOException {
    String good = add(0);
    follow();
    damage(archive.resolve(add(1)));
    damage(archive.resolve(add(2)));
    Files.copy(archive.resolve(good), archive.resolve(add(3)), StandardCopyOption.REPLACE_EXISTING);
    Files.delete(archive.resolve(add(4) + ".ok"));
    assertThat(follow().problems()).hasSize(3);
    assertThat(standby().status().newest()).contains(LABELS.get(0));
  }

  @Test
  void damagedCopy_isFetchedAgainOrPassedOver() throws IOException {
    add(0);
    String newest = add(1);
    follow();
    damage(copy(newest));
    assertThat(standby().status().problems()).singleElement().asString().contains(newest);
    Standby running = standby();
    assertThat(running.follow(BackupStore.inDirectory(archive)).newest()).contains(LABELS.get(1));
    damage(copy(newest));
    assertThat(running.promote(directory.resolve("n1")).label()).isEqualTo(LABELS.get(0));
  }

  @Test
  void copiesFromTheFuture_areReported_ifTheyKeepNewBackupsOut() throws IOException {
    Files.createFile(archive.resolve(add(0).replaceFirst("^[0-9]{4}", "2999")));
    List<String> future = List.of(add(1), add(2), add(3));
    assertThat(follow().problems()).isEmpty();
    loseArchive();
    String newest = add(4);
    assertThat(follow().problems()).singleElement().asString().contains(newest, future.get(2));
  }

  @Test
  void otherCluster_isRefused() throws IOException {
    String foreign = add(0).replace(LABELS.get(0).clusterId(), "other");
    follow();
    for (String words :
        List.of("holds backups of the clusters", "takes nothing of cluster other")) {
      Files.createFile(archive.resolve(foreign));
      Files.createFile(archive.resolve(foreign + ".ok"));
      assertThatThrownBy(this::follow).hasMessageContaining(words);
      loseArchive();
    }
  }

  @Test
  void promotion_repeatsItsChoice_afterACrash() throws IOException {
    add(0);
    add(1);
    follow();
    Path node = directory.resolve("n1");
    standby().promote(node, LABELS.get(0).id());
    Files.move(node.resolve("restored/backup"), node.resolve("restored/backup.part"));
    String later = add(2);
    assertThat(follow().promoted()).isTrue();
    assertThat(copy(later)).doesNotExist();
    assertThat(standby().promote(node).label()).isEqualTo(LABELS.get(0));
  }

  @Test
  void refusedPromotion_leavesItFollowing() throws IOException {
    assertThatThrownBy(() -> standby().promote(directory.resolve("n1")))
        .hasMessageContaining("has no good backup");
    add(0);
    follow();
    assertThatThrownBy(() -> standby().promote(source.resolve("old")))
        .isInstanceOf(RestoreRefusedException.class);
    add(1);
    assertThat(follow().newest()).contains(LABELS.get(1));
  }

  @Test
  void status_isFresh_withARecentBackupOnly() throws IOException {
    Instant begun = LABELS.get(0).createdAt();
    Duration hour = Duration.ofHours(1);
    assertThat(follow().isFresh(hour, begun)).isFalse();
    add(0);
    StandbyStatus status = follow();
    assertThat(
            Stream.of(-61, -5, 3600, 3601)
                .map(seconds -> status.isFresh(hour, begun.plusSeconds(seconds))))
        .containsExactly(false, true, true, false);
  }
}
