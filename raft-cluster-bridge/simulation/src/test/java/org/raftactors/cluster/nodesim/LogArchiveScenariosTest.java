package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.nodesim.ApplicationCluster.KEYS;
import static org.raftactors.cluster.nodesim.ArchivedCluster.SETTINGS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.internal.operations.archive.LogArchive;
import org.raftactors.cluster.internal.operations.archive.MemoryStore;
import org.raftactors.cluster.internal.operations.archive.Verification;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.Tool;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;

/** The log archive on simulated nodes with a main and a named application. */
class LogArchiveScenariosTest {

  private static final PartitionId P1 = new PartitionId(1);

  static final Map<String, Object> SHORT_LOGS =
      Map.of(
          "raft-actors.partition.snapshot-after-entries", 10,
          "raft-actors.partition.snapshot-growth", 0,
          "raft-actors.partition.log-kept-entries", 1,
          "raft-actors.partition.log-kept-bytes", "1 KiB",
          "raft-actors.partition.log-kept-for-followers-bytes", "1 KiB");

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path scratch;

  private ArchivedCluster start(Map<String, Object> settings) {
    ArchivedCluster archived = new ArchivedCluster(scratch, settings);
    archived.cluster.start();
    return archived;
  }

  @Test
  void lostCluster_comesBackWithItsResultsAndTimers() throws IOException {
    try (var archived = start(Map.of())) {
      ApplicationCluster cluster = archived.cluster;
      archived.write("a");
      NodeProcess old = cluster.any();
      Instant due = old.process().now().plusSeconds(25);
      cluster.answer(
          ApplicationCluster.send(old, () -> old.client().setTimer("k0", "t", due, "k0 timer")));
      archived.awaitPoint();
      assertThat(archived.alarms()).isEmpty();
      assertThat(archived.store.named(".base.")).as("logs from index 1 need no base").isEmpty();
      assertThat(archived.store.listings).isOne();

      restoreOntoANewMachine(archived);
      cluster.ask(node -> node.cluster().resume());

      NodeProcess at = cluster.any();
      for (String key : List.of("k1", "m1")) {
        var retry =
            ApplicationCluster.send(
                at, () -> at.client(key).proposeOnce(key, key + " a", RequestId.of("a", "")));
        assertThat(cluster.answer(retry).resultOrThrow()).isEqualTo("a ");
      }
      cluster.pass(30);
      cluster.assertValues(at, List.of("k0"), "a timer ");
      cluster.assertValues(at, KEYS.subList(1, KEYS.size()), "a ");
      assertThat(LogArchive.in(archived.store, any -> true, progress -> {}).values())
          .hasSize(2)
          .allSatisfy(archive -> assertThat(archive.points()).isNotEmpty());
    }
  }

  /** Runs the restore as a simulated process, on the disk of the new machine. */
  private static void restoreOntoANewMachine(ArchivedCluster archived) throws IOException {
    Site site = archived.cluster.site;
    List.copyOf(site.machines()).forEach(Machine::retire);
    Machine fresh = site.addMachine();
    fresh.settings().put("raft-actors.node.initial-nodes", List.of(fresh.rosterEntry()));
    byte[] backup =
        Tool.run(
            fresh,
            "log-archive restore",
            files -> {
              Path work = Files.createDirectories(files.getPath("/work"));
              var means = new LogArchive.Means(name -> Optional.of(ArchivedCluster.LEDGER), work);
              archived
                  .archive()
                  .restore(
                      Optional.empty(),
                      false,
                      means,
                      work.resolve("backup"),
                      new Verification(false));
              return Files.readAllBytes(work.resolve("backup"));
            });
    Restoring.atOnce(fresh, backup);
    archived.cluster.start();
  }

  @Test
  @Tag("long")
  void everyPoint_hasTheCausesOfItsWrites_whileTheArchiverIsLost() throws IOException {
    try (var archived = start(Map.of(SETTINGS + "every", "1s"))) {
      ApplicationCluster cluster = archived.cluster;
      archived.awaitPoint();
      Machine victim = archived.archiver();
      Machine survivor =
          cluster.site.serving().stream()
              .filter(each -> !each.equals(victim))
              .findFirst()
              .orElseThrow();
      CompletableFuture<?> chain =
          ApplicationCluster.send(survivor.process(), () -> chain(survivor.process(), 0, 700));
      cluster.pass(2);
      archived.store.tears = 1;
      victim.kill();
      cluster.answer(chain);
      archived.awaitPoint();

      List<Integer> counts = new ArrayList<>();
      for (Instant point : archived.archive().points()) {
        List<Integer> writes =
            archived.values(Optional.of(point), false).values().stream()
                .flatMap(value -> Stream.of(value.strip().split(" ", -1)))
                .map(Integer::valueOf)
                .sorted()
                .toList();
        assertThat(writes).isEqualTo(IntStream.range(0, writes.size()).boxed().toList());
        counts.add(writes.size());
      }
      assertThat(counts).isSorted().endsWith(700);
      assertThat(Set.copyOf(counts)).hasSizeGreaterThan(2);
      assertThat(archived.store.tears).isZero();
    }
  }

  /** Begins each write when the write before it, mostly to another partition, is acknowledged. */
  private static CompletionStage<Integer> chain(NodeProcess at, int number, int end) {
    String key = KEYS.get(number * 7 % KEYS.size());
    return number == end
        ? CompletableFuture.completedStage(end)
        : at.client(key)
            .proposeOnce(
                key, key + " " + number, RequestId.of("w" + number, ""), ApplicationCluster.LONG)
            .thenComposeAsync(result -> chain(at, number + 1, end), at.process());
  }

  @Test
  @Tag("long")
  void points_goOnAcrossASplitAndAMerge() throws IOException {
    try (var archived = start(Map.of())) {
      ApplicationCluster cluster = archived.cluster;
      archived.write("a");
      archived.awaitPoint();
      cluster.ask(node -> finish(node, node.cluster().partitions().split(P1)));
      archived.write("b");
      archived.awaitPoint();
      archived.assertLatest("a b ");
      assertThat(archived.store.named(".base.")).as("only the child needs a base").hasSize(1);

      PartitionId child = new PartitionId(5);
      long began = cluster.any().process().nanoTime();
      cluster.ask(node -> finish(node, node.cluster().partitions().merge(P1, child)));
      assertThat(Duration.ofNanos(cluster.any().process().nanoTime() - began))
          .as("the simulated time of the merge, which does not wait for the archiver's hold")
          .isLessThan(Duration.ofSeconds(10));
      archived.write("c");
      archived.awaitPoint();

      archived.assertLatest("a b c ");
      assertThat(archived.store.named(".base.")).hasSize(2);
      assertThat(archived.alarms()).isEmpty();
      for (Instant point : archived.archive().points()) {
        assertThat(archived.values(Optional.of(point), false).values())
            .allMatch("a b c "::startsWith);
      }
    }
  }

  private static CompletionStage<PartitionChange> finish(
      RaftNode node, CompletionStage<PartitionChange> change) {
    return change
        .thenCompose(node.cluster().partitions()::whenDone)
        .thenApply(done -> (PartitionChange.Done) done);
  }

  @Test
  @Tag("long")
  void deadStore_stopsNoWriteAndHoldsNoLog() throws IOException {
    try (var archived = start(SHORT_LOGS)) {
      ApplicationCluster cluster = archived.cluster;
      archived.write("a");
      archived.awaitPoint();
      archived.store.isAway = true;
      cluster.pass(40);
      for (String entry : List.of("b", "c", "d", "e", "f", "g")) {
        archived.write(entry);
      }
      cluster.pass(280);
      assertThat(archived.alarms())
          .anyMatch(text -> text.matches("log-archive-behind.*five minutes.*the bucket is away.*"))
          .anyMatch(text -> text.startsWith("log-archive-unreadable"));

      archived.store.isAway = false;
      archived.awaitPoint();
      cluster.pass(15);

      archived.assertLatest("a b c d e f g ");
      assertThat(archived.alarms())
          .singleElement()
          .asString()
          .matches("log-archive-gap.*no replica of p.*");
      List<LogArchive.Period> periods = archived.archive().periods();
      assertThat(periods).hasSize(2);
      assertThatThrownBy(
              () -> archived.values(Optional.of(periods.get(0).last().plusSeconds(61)), false))
          .hasMessageContaining(periods.get(0).last() + " and " + periods.get(1).first());
    }
  }

  @Test
  @Tag("long")
  void archive_isPrunedAndReplacesALostBase() throws IOException {
    try (var archived = start(Map.of(SETTINGS + "keep", "20s", SETTINGS + "base-every", "6s"))) {
      StringBuilder value = new StringBuilder();
      for (int i = 0; i < 16; i++) {
        archived.write("w" + i);
        value.append("w").append(i).append(" ");
        archived.cluster.pass(4);
      }
      archived.awaitPoint();
      List<Instant> points = archived.archive().points();
      assertThat(points).hasSizeBetween(10, 18);
      assertThat(archived.store.named(".base.1.")).hasSizeBetween(2, 6);
      for (Instant point : points) {
        assertThat(archived.values(Optional.of(point), false)).hasSize(KEYS.size());
      }
      assertThat(archived.archive().compare(archived.means()))
          .isEqualTo(new LogArchive.Comparison(4, 0, List.of()));

      archived.store.named(".base.1.").forEach(archived.store.objects::remove);
      assertThatThrownBy(() -> archived.assertLatest(""))
          .hasMessageContaining("the store lacks objects");
      archived.cluster.pass(12);

      archived.assertLatest(value.toString());
      assertThat(archived.alarms())
          .singleElement()
          .asString()
          .matches("log-archive-gap.*p1 needs.*");
    }
  }

  @Test
  @Tag("long")
  void doubledUpload_isNoGap() {
    try (var archived = start(Map.of(SETTINGS + "every", "4s", SETTINGS + "keep", "40s"))) {
      archived.write("a");
      archived.store.losesAnswers = true;
      archived.cluster.pass(90);

      assertThat(archived.alarms()).isEmpty();
      assertThat(archived.store.named(".base.")).isEmpty();
    }
  }

  @Test
  void unevenRestore_goesBeyondTheLastPoint() throws IOException {
    try (var archived = start(Map.of())) {
      ApplicationCluster cluster = archived.cluster;
      archived.write("a");
      archived.awaitPoint();
      // The named application loses its majority, which stops the points of the whole cluster.
      cluster.restart(cluster.node(1), 0);
      cluster.restart(cluster.node(2), 0);
      cluster.write(cluster.any(), Clients.KEYS, "b");
      cluster.pass(20);

      archived.assertLatest("a ");
      assertThat(archived.values(Optional.empty(), true))
          .containsEntry("k0", "a b ")
          .containsEntry("m0", "a ");
    }
  }

  @Test
  @Tag("long")
  void storeThatNeverWorked_isReportedAsUnreadable() {
    try (var archived = new ArchivedCluster(scratch, Map.of())) {
      archived.store.isAway = true;
      archived.cluster.start().pass(40);

      assertThat(archived.alarms()).anyMatch(text -> text.startsWith("log-archive-unreadable"));
    }
  }

  @Test
  @Tag("long")
  void nodeWithAnotherStore_isReportedSoon_afterTheFirstSegment() {
    try (var archived = new ArchivedCluster(scratch, Map.of())) {
      archived.store.isAway = true;
      ApplicationCluster cluster = archived.cluster.start();
      Machine other = archived.otherThanTheArchiver();
      other.useArchive(new MemoryStore());
      cluster.restart(other, 2);
      cluster.pass(20);

      archived.store.isAway = false;
      cluster.pass(60);

      assertThat(archived.alarms())
          .singleElement()
          .asString()
          .contains(other.nodeId() + " cannot read");
    }
  }

  @Test
  @Tag("long")
  void rounds_wakeNoPartitionAndNameANodeWithoutSettings() {
    try (var archived = new ArchivedCluster(scratch, Map.of())) {
      ApplicationCluster cluster = archived.cluster.start();
      Machine other = archived.otherThanTheArchiver();
      other.settings().put(SETTINGS + "directory", "");
      cluster.restart(other, 2);
      archived.write("a");
      cluster.pass(25);
      Monitor monitor = Monitor.get(archived.archiver().process().system());
      long points = monitor.total(Counter.ARCHIVE_POINTS);

      boolean hasWoken =
          cluster.world.runUntil(
              () -> !monitor.replica(P1).orElseThrow().status().asleep(), Duration.ofSeconds(7));

      assertThat(hasWoken).isFalse();
      assertThat(monitor.total(Counter.ARCHIVE_POINTS)).isGreaterThan(points + 2);
      assertThat(archived.alarms())
          .singleElement()
          .asString()
          .contains("log-archive-unreadable: " + other.nodeId(), "names neither");
    }
  }
}
