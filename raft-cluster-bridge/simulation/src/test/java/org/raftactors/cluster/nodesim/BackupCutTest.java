package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.archive.ArchiveMessage;
import org.raftactors.cluster.nodesim.levels.OldHeader;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.support.format.FormatLevel;

/** A backup shows one instant, whatever happens while it is taken and read. */
@Tag("long")
class BackupCutTest {

  private static final Duration WITHIN = Duration.ofSeconds(30);

  /** Reaches into the first snapshot, and so beyond the instant. */
  private static final int FIRST_BYTES = 150;

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path scratch;

  @SuppressWarnings("NullAway.Init") // Each test starts it.
  private ApplicationCluster cluster;

  private int writes;

  private void start(int nodes) {
    cluster = new ApplicationCluster(nodes, Map.of()).start();
    write();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void write() {
    cluster.write(cluster.any(), ApplicationCluster.KEYS, "w" + ++writes);
  }

  private InputStream begin(Machine through) {
    NodeProcess at = through.process();
    return cluster.call(at, () -> at.node().backup(WITHIN));
  }

  /** A backup of which only the first bytes have been read. */
  private final class Reading {
    private final NodeProcess at;
    private final InputStream stream;
    private final CompletableFuture<byte[]> first;

    Reading(Machine through) {
      this(through.process(), begin(through));
    }

    Reading(NodeProcess at, InputStream stream) {
      this.at = at;
      this.stream = stream;
      this.first = read(FIRST_BYTES);
    }

    private CompletableFuture<byte[]> read(int bytes) {
      return at.process()
          .callBlocking(
              () -> {
                try {
                  return stream.readNBytes(bytes);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
    }

    Reading afterItsInstant() {
      cluster.answer(first);
      return this;
    }

    Path finish() throws IOException {
      Path file = Files.write(Files.createTempFile(scratch, "backup", ""), cluster.answer(first));
      return Files.write(file, cluster.answer(read(Integer.MAX_VALUE)), StandardOpenOption.APPEND);
    }
  }

  /** Returns the numbers of writes that the keys of an even backup have. */
  private static Set<Integer> writesIn(Path file) throws IOException {
    Map<String, String> values = new TreeMap<>();
    BackupFile.read(file, (header, state) -> values.putAll(Ledger.read(state)));
    assertThat(BackupFile.look(file).isEven()).isTrue();
    assertThat(values).containsOnlyKeys(ApplicationCluster.KEYS);
    return values.values().stream()
        .map(value -> value.strip().split(" ", -1).length)
        .collect(Collectors.toSet());
  }

  private List<Long> pauses() {
    List<Long> pauses = new ArrayList<>();
    cluster
        .site
        .network()
        .watch(
            (message, delivery) -> {
              if (message instanceof ArchiveMessage.Pause
                  || message instanceof ArchiveMessage.Resume) {
                pauses.add(cluster.world.now());
              }
              return delivery;
            });
    return pauses;
  }

  @Test
  void backup_keepsItsInstant_whileItsReaderWaitsForWritesAndASplit() throws IOException {
    start(3);
    List<Long> pauses = pauses();
    Reading reading = new Reading(cluster.node(1)).afterItsInstant();
    write();
    cluster.ask(node -> node.cluster().partitions().split(new PartitionId(2)));
    cluster.pass(90);
    write();

    Path file = reading.finish();
    assertThat(writesIn(file)).containsExactly(1);
    assertThat(BackupFile.verify(file).parts()).hasSize(4);
    assertThat(Duration.ofNanos(pauses.getLast() - pauses.getFirst()))
        .isLessThan(Duration.ofMillis(10));
  }

  @Test
  void manyPartitions_needOnePause() throws IOException {
    cluster = new ApplicationCluster(3, Map.of());
    cluster
        .site
        .machines()
        .forEach(each -> each.settings().put("raft-actors.node.partitions", 200));
    cluster.start();
    write();
    List<Long> pauses = pauses();

    assertThat(writesIn(new Reading(cluster.node(1)).finish())).containsExactly(1);
    assertThat(Duration.ofNanos(pauses.getLast() - pauses.getFirst()))
        .isLessThan(Duration.ofMillis(10));
  }

  @Test
  void sleepingPartitions_areBackedUpByAllNodesAtOnce() throws IOException {
    start(3);
    cluster.pass(10);
    List<Reading> readings = cluster.site.machines().stream().map(Reading::new).toList();

    for (Reading each : readings) {
      assertThat(writesIn(each.finish())).containsExactly(1);
    }
    assertThat(cluster.ask(RaftNode::partitions)).allMatch(PartitionStatus::asleep);
  }

  @Test
  void backup_goesOnWithALaterInstant_whenTheNodesWithItsSnapshotsRestart() throws IOException {
    start(3);
    cluster.ask(node -> node.cluster().replicate(1));
    cluster.until(
        "the replicas are spread", () -> cluster.node(1).process().state().replicas().size() < 4);
    cluster.pass(30);
    Reading reading = new Reading(cluster.node(1)).afterItsInstant();
    write();
    List.of(cluster.node(2), cluster.node(3)).forEach(Machine::kill);
    cluster.start();

    assertThat(writesIn(reading.finish())).containsExactly(2);
  }

  @Test
  void backup_succeeds_whenItsNodesAreOnDifferentContinents() throws IOException {
    start(3);
    Duration oneWay = Duration.ofMillis(160);
    cluster
        .site
        .network()
        .watch(
            (message, delivery) ->
                message instanceof ArchiveMessage
                    ? to -> cluster.world.after(oneWay, () -> delivery.accept(to))
                    : delivery);

    assertThat(writesIn(new Reading(cluster.node(1)).finish())).containsExactly(1);
  }

  @Test
  void backup_succeeds_whenANodeMissesTheIndexesOfItsSnapshots() throws IOException {
    start(4);
    cluster.ask(node -> node.cluster().replicate(3));
    cluster.pass(30);
    Machine through =
        cluster.site.machines().stream()
            .filter(each -> each.process().state().partitions().size() < 4)
            .findFirst()
            .orElseThrow();
    List<Object> lost = new ArrayList<>();
    cluster
        .site
        .network()
        .watch(
            (message, delivery) ->
                message instanceof ArchiveMessage.Resume resume
                        && lost.isEmpty()
                        && !resume.targets().orElseThrow().indexes().isEmpty()
                    ? to -> lost.add(message)
                    : delivery);

    assertThat(writesIn(new Reading(through).finish())).containsExactly(1);
    assertThat(lost).isNotEmpty();
  }

  @Test
  void backup_succeeds_whenOnlyAMajorityReturnsAfterACrash() throws IOException {
    start(3);
    cluster.site.machines().forEach(Machine::kill);
    cluster.node(3).retire();
    cluster.start();

    assertThat(writesIn(new Reading(cluster.node(1)).finish())).containsExactly(1);
  }

  @Test
  void backup_failsWithoutAPause_whenAPartitionHasNoMajority() throws IOException {
    start(3);
    cluster.ask(node -> node.cluster().partitions().replicate(new PartitionId(1), 2));
    cluster.pass(30);
    List<Machine> holders =
        cluster.site.machines().stream()
            .filter(each -> each.process().state().replicas().containsKey(new PartitionId(1)))
            .toList();
    holders.getLast().kill();
    cluster.pass(10);
    List<Long> pauses = pauses();

    Path file = new Reading(holders.getFirst()).finish();
    assertThatThrownBy(() -> BackupFile.verify(file)).hasMessageContaining("p1: NO_LEADER");
    assertThat(pauses).isEmpty();
  }

  @Test
  void backupBelowTheNewestLevel_isEvenAndKeepsItsVersion_whenTheLevelRisesAfterItsInstant()
      throws IOException {
    start(3);
    byte[] older = OldHeader.withLevel(cluster.backup(), FormatLevel.BASE);
    ApplicationScenariosTest.replaceByRestored(cluster, older, 3);
    cluster.start();
    Machine first = cluster.site.serving().getFirst();
    Reading before = new Reading(first).afterItsInstant();
    InputStream unread = begin(first);
    cluster.ask(node -> node.cluster().raiseLevel(FormatLevel.NEWEST));

    Path file = before.finish();
    assertThat(writesIn(file)).containsExactly(1);
    assertThat(BackupFile.look(file).level()).isEqualTo(FormatLevel.BASE);
    Path overtaken = new Reading(first.process(), unread).finish();
    assertThatThrownBy(() -> BackupFile.verify(overtaken)).hasMessageContaining("level has risen");
    assertThat(BackupFile.look(new Reading(first).finish()).level()).isEqualTo(FormatLevel.NEWEST);
  }
}
