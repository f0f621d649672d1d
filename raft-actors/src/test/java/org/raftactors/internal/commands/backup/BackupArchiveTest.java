package org.raftactors.internal.commands.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.backup.BackupStore;
import org.raftactors.fixtures.BackupSource;
import org.raftactors.internal.commands.snapshot.SnapshotFiles;
import org.raftactors.internal.support.util.PosixFiles;
import org.raftactors.snapshot.SnapshotStore;

/** The archive and its schedule on a store that fails, crashes and is shared. */
class BackupArchiveTest {

  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path root;
  @TempDir Path work;
  private final Bucket store = new Bucket();
  private final List<Object> told = new CopyOnWriteArrayList<>();
  private final PeriodicBackups.Listener listener =
      new PeriodicBackups.Listener() {
        @Override
        public void added(BackupName name) {
          told.add(name);
        }

        @Override
        public void failed(Exception cause) {
          told.add(cause);
        }
      };

  private interface Action {
    void run() throws IOException;
  }

  /** Ends a writer without any cleaning up. */
  private static final class Crash extends Error {
    private static final long serialVersionUID = 1L;
  }

  /** Shows half of an upload under its name, and lets something happen at any step. */
  private static final class Bucket implements BackupStore {
    final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    int stepsLeft = -1;
    Action interference = () -> {};
    boolean truncates;
    int listed = Integer.MAX_VALUE;
    Predicate<String> refuses = call -> false;

    private void step(String call) throws IOException {
      if (refuses.test(call)) {
        throw new IOException("the store refuses to " + call);
      }
      step();
    }

    private void step() throws IOException {
      if (stepsLeft-- == 0) {
        interference.run();
      }
    }

    @Override
    public void put(String name, InputStream content, long size) throws IOException {
      step("put " + name);
      byte[] bytes = content.readAllBytes();
      content.close();
      objects.put(name, Arrays.copyOf(bytes, bytes.length / 2));
      step();
      if (!truncates) {
        objects.put(name, bytes);
      }
    }

    @Override
    public InputStream get(String name) throws IOException {
      step("get " + name);
      return new ByteArrayInputStream(
          Optional.ofNullable(objects.get(name)).orElseThrow(() -> new NoSuchFileException(name)));
    }

    @Override
    public List<String> list() throws IOException {
      step();
      return objects.keySet().stream().sorted().limit(listed).toList();
    }

    @Override
    public void delete(String name) throws IOException {
      step("delete " + name);
      objects.remove(name);
    }
  }

  private record OnePartition(String clusterId, SnapshotStore.Content content)
      implements BackupSource {
    @Override
    public List<PartitionId> partitions() {
      return List.of(new PartitionId(1));
    }

    @Override
    public CompletionStage<SnapshotStore.Content> snapshot(PartitionId partition) {
      return CompletableFuture.completedStage(content);
    }
  }

  private BackupArchive.Source backup(String cluster, long hour) {
    return () ->
        new OnePartition(
                cluster, SnapshotFiles.content(SnapshotFiles.bytes(root, cluster, 1, 10, 100)))
            .stream(at(hour).toEpochMilli());
  }

  private static Instant at(long hour) {
    return Instant.EPOCH.plus(HOUR.multipliedBy(hour));
  }

  private BackupArchive archive(int keep) {
    return new BackupArchive(store, keep, work);
  }

  @Test
  void retention_keepsTheLatestBackups_despiteAWrongClock() throws IOException {
    store.objects.put("README", new byte[1]);
    archive(2).add(backup("c", 1_000_000));
    BackupName second = archive(2).add(backup("c", 2));
    BackupName third = archive(2).add(backup("c", 1));
    assertThat(BackupArchive.list(store)).containsExactly(third, second);
    assertThat(store.objects).hasSize(6).containsKey("README");
  }

  @Test
  void retention_goesOn_afterABackupThatCannotBeDeleted() throws IOException {
    archive(2).add(backup("c", 1));
    BackupName held = archive(2).add(backup("c", 2));
    store.refuses = call -> call.startsWith("delete " + held);
    BackupArchive archive = archive(1);
    BackupName newest = archive.add(backup("c", 3));
    assertThat(BackupArchive.list(store)).containsExactly(newest, held);
    assertThat(archive.deletionFailure()).isPresent();

    store.refuses = call -> false;
    archive.add(backup("c", 4));
    assertThat(archive.deletionFailure()).isEmpty();
  }

  @Test
  void backupWithoutItsMark_leavesNothing() {
    store.refuses = call -> call.matches("put .*ok");
    assertThatThrownBy(() -> archive(1).add(backup("c", 1))).hasMessageContaining("refuses");
    assertThat(store.objects).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"rwxrwx---", "rwxr-xr-x", "rwx------"})
  void group_mayRead_whenTheDirectoryIsSetUpForIt(String mode) throws IOException {
    Files.setPosixFilePermissions(work, PosixFilePermissions.fromString(mode));
    BackupStore.inDirectory(work).put("a", InputStream.nullInputStream(), 0);
    // The umask applies to both files.
    Path expected =
        Files.createFile(
            work.resolve("b"),
            PosixFiles.permissions(mode.equals("rwxrwx---") ? "rw-r-----" : "rw-------"));
    assertThat(Files.getPosixFilePermissions(work.resolve("a")))
        .isEqualTo(Files.getPosixFilePermissions(expected));
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash", "failure", "earlier writer", "later writer"})
  void lastGoodBackup_stays_despiteInterferenceAtAnyStep(String kind) throws IOException {
    store.interference =
        () -> {
          switch (kind) {
            case "crash" -> throw new Crash();
            case "failure" -> throw new IOException("the store is away");
            default -> archive(1).add(backup("c", kind.equals("earlier writer") ? 2 : 4));
          }
        };
    int step = 0;
    for (boolean reached = true; reached; step++) {
      store.objects.clear();
      archive(1).add(backup("c", 1));
      store.stepsLeft = step;
      try {
        archive(1).add(backup("c", 3));
      } catch (IOException | Crash e) {
        assertThat(store.stepsLeft).as("%s comes of the interference", e).isNegative();
      }
      reached = store.stepsLeft < 0;
      store.stepsLeft = -1;
      assertThat(BackupArchive.list(store))
          .as("after step %d", step)
          .isNotEmpty()
          .allSatisfy(
              name ->
                  BackupFile.verify(
                      Files.write(
                          root.resolve("copy"), store.get(name.toString()).readAllBytes())));
      BackupName next = archive(1).add(backup("c", 5));
      assertThat(store.objects).containsOnlyKeys(next.toString(), next + ".ok", "0-newest");
    }
    assertThat(step).isGreaterThan(8);
    assertThat(work).isEmptyDirectory();
  }

  @Test
  void newestBackup_isFound_whenTheListingEndsEarly() throws IOException {
    BackupName first = archive(2).add(backup("c", 1));
    BackupName second = archive(2).add(backup("c", 2));
    store.listed = 3;
    assertThat(BackupArchive.list(store)).containsExactly(second, first);

    store.delete(second + ".ok");
    assertThat(BackupArchive.list(store)).containsExactly(first);
  }

  @Test
  void backups_goOn_whenTheNameOfTheNewestCannotBeRead() throws IOException {
    BackupName first = archive(2).add(backup("c", 1));
    store.refuses = "get 0-newest"::equals;
    BackupName second = archive(2).add(backup("c", 2));
    assertThat(BackupArchive.list(store)).containsExactly(second, first);
  }

  @Test
  void badBackup_replacesNoGoodOne() throws IOException {
    BackupName good = archive(1).add(backup("c", 1));
    assertThatThrownBy(
            () ->
                archive(1)
                    .add(() -> new ByteArrayInputStream(backup("c", 2).open().readNBytes(150))))
        .isInstanceOf(UnusableBackupException.class);
    assertThatThrownBy(() -> archive(1).add(backup("other", 2)))
        .hasMessageContaining("holds backups of cluster c, but this one is of cluster other")
        .hasMessageContaining("name an empty directory or prefix");
    store.truncates = true;
    assertThatThrownBy(() -> archive(1).add(backup("c", 2)))
        .hasMessageContaining("gives back other bytes");
    assertThat(store.objects).containsOnlyKeys(good.toString(), good + ".ok", "0-newest");
  }

  @Test
  void schedule_goesByTheNewestBackupOfAnyWriter() throws IOException {
    archive(9).add(backup("c", 10));
    PeriodicBackups backups =
        new PeriodicBackups(
            archive(9), backup("c", 13), HOUR.multipliedBy(3), listener, () -> true, any -> true);
    assertThat(backups.step(at(12))).isEqualTo(HOUR);
    assertThat(told).isEmpty();
    assertThat(backups.step(at(13))).hasHours(3);
    assertThat(backups.step(at(1))).as("with a backup from the future").hasHours(3);
    assertThat(told).hasSize(2).hasOnlyElementsOfType(BackupName.class);
  }

  @Test
  void scheduleOfANode_isRefusedAtOnce_whenTheFreshBackupIsOfAnotherCluster() throws Exception {
    archive(9).add(backup("old", 10));
    var failure = new CompletableFuture<Exception>();
    Duration longerThanItsAge = Duration.between(at(0), Instant.now()).abs().plusDays(365);

    PeriodicBackups backups =
        PeriodicBackups.startOnNode(
            archive(9), backup("new", 11), longerThanItsAge, "new", () -> true, failure::complete);

    try (backups) {
      assertThat(failure.get(60, TimeUnit.SECONDS)).hasMessageContaining("backups of cluster old");
    }
    backups.awaitEnd();
  }

  @Test
  void schedule_backsOffUpToItsInterval() {
    PeriodicBackups backups =
        new PeriodicBackups(
            archive(1),
            () -> {
              throw new IllegalStateException("not started");
            },
            Duration.ofSeconds(30),
            listener,
            () -> true,
            any -> true);
    assertThat(Stream.generate(() -> backups.step(at(1)).toSeconds()).limit(4))
        .containsExactly(10L, 20L, 30L, 30L);
    assertThat(told).hasSize(4);
    assertThat(backups.overdue(at(3))).hasHours(2);
  }

  @Test
  void schedule_namesItsFailure_fromTheSecondAttemptUntilABackupIsThere() throws IOException {
    BackupArchive.Source failing =
        () -> {
          throw new IllegalStateException("not started");
        };
    var backups =
        new PeriodicBackups(
            archive(9), failing, HOUR.multipliedBy(2), listener, () -> true, any -> true);
    backups.step(at(1));
    assertThat(backups.lastingFailure()).isEmpty();
    backups.step(at(1));
    assertThat(backups.lastingFailure().orElseThrow()).contains("not started");

    archive(9).add(backup("c", 2));
    backups.step(at(3));
    assertThat(backups.lastingFailure()).as("after another node's backup").isEmpty();
    assertThat(backups.step(at(7))).hasSeconds(10);
    assertThat(backups.lastingFailure()).isEmpty();
  }

  @Test
  void schedule_stepsIn_whenTheNodeInChargeIsAnIntervalLate() throws IOException {
    PeriodicBackups backups =
        new PeriodicBackups(
            archive(9), backup("c", 9), HOUR.multipliedBy(2), listener, () -> false, any -> true);
    assertThat(backups.step(at(1))).hasSeconds(10);
    backups.step(at(2));
    assertThat(backups.overdue(at(2))).isEqualTo(HOUR);
    archive(9).add(backup("c", 2));
    backups.step(at(3));
    assertThat(backups.overdue(at(3))).as("after the other node's backup").isZero();

    backups.step(at(7));
    backups.step(at(8));
    assertThat(told).isEmpty();
    assertThat(backups.step(at(9))).hasHours(2);
    assertThat(told).hasSize(1).hasOnlyElementsOfType(BackupName.class);
    assertThat(backups.overdue(at(10))).isZero();
  }

  @Test
  void schedule_reportsTheWholeDelay_afterARestart() throws IOException {
    archive(9).add(backup("c", 1));
    var restarted =
        new PeriodicBackups(
            archive(9), backup("c", 9), HOUR.multipliedBy(2), listener, () -> false, any -> true);

    restarted.step(at(8));

    assertThat(restarted.overdue(at(8))).hasHours(5);
    assertThat(told).as("the node in charge still has its turn").isEmpty();
  }

  @Test
  void schedule_goesOn_untilItIsClosed() throws Exception {
    PeriodicBackups backups =
        PeriodicBackups.start(archive(1), backup("c", 1), Duration.ofMillis(20), listener);
    try (backups) {
      await().atMost(Duration.ofSeconds(60)).until(() -> told.size() >= 3);
    }
    backups.awaitEnd();
    assertThat(told).hasOnlyElementsOfType(BackupName.class);
  }
}
