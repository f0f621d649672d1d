package org.raftactors.cluster.scenarios.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.commands.backup.BackupFile;

/** More nodes than replicas: no node holds all partitions, and each can make a backup. */
@Tag("release")
@Tag("nodes")
class BackupOfMovedReplicasTest {

  private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");
  private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");

  @TempDir private Path directory;

  private static boolean holds(MappedPartition partition, String node) {
    return partition.replicaOn(new NodeId(node)) != null;
  }

  private static List<MappedPartition> partitions(RealCluster cluster) {
    return mapOf(cluster.get("n1").node()).partitions().all();
  }

  private static void awaitMoves(RealCluster cluster) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(partitions(cluster))
                    .allMatch(each -> each.move().isEmpty() && each.replicas().size() == 3)
                    .anyMatch(each -> holds(each, "n4")));
  }

  /** Writes keys from 1 on until it is told to end: one at each poll, since all are read back. */
  private static CompletableFuture<Void> write(
      RealCluster cluster, AtomicInteger acknowledged, AtomicBoolean end) {
    return CompletableFuture.runAsync(
        () ->
            await()
                .forever()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .until(
                    () -> {
                      int next = acknowledged.get() + 1;
                      cluster.put("n2", "key" + next, "text" + next);
                      acknowledged.set(next);
                      return end.get();
                    }));
  }

  private void backUp(RealCluster cluster, String node, String name) throws IOException {
    try (InputStream stream = cluster.get(node).node().backup(LONG)) {
      BackupFile.write(stream, directory.resolve(name));
    }
  }

  /** Looks into the backup by a cluster of one node that begins with it. */
  private void inspect(String name, Consumer<RealCluster> look) throws IOException {
    Path restored = directory.resolve("from-" + name);
    Restore.restore(directory.resolve(name), restored.resolve("m1"));
    try (RealCluster cluster = new RealCluster(restored, "m1")) {
      cluster.up("m1");
      cluster.awaitReady();
      look.accept(cluster);
    }
  }

  private static void assertHolds(RealCluster restored, int keys) {
    for (int key = 1; key <= keys; key++) {
      assertThat(restored.read("m1", "key" + key, ReadLevel.LINEARIZABLE)).isEqualTo("text" + key);
    }
  }

  @Test
  void everyNode_makesAWholeBackup_whileClientsWrite() throws Exception {
    Map<String, Integer> before = new TreeMap<>();
    try (RealCluster cluster = new RealCluster(directory, NODES.toArray(String[]::new))) {
      FOUNDERS.forEach(id -> cluster.founder(id, FOUNDERS));
      cluster.awaitReady();
      cluster.put("n2", "key0", "text0"); // The level must not rise during a backup.
      AtomicInteger acknowledged = new AtomicInteger();
      AtomicBoolean end = new AtomicBoolean();
      CompletableFuture<Void> writer = write(cluster, acknowledged, end);
      cluster.join("n4", "", "n1", "n2", "n3");
      awaitMoves(cluster);
      for (String node : NODES) {
        before.put(node, acknowledged.get());
        backUp(cluster, node, node + ".backup");
      }
      end.set(true);
      Await.done(writer);
    }
    assertThat(before).hasSize(4).allSatisfy((node, keys) -> assertThat(keys).isPositive());
    for (Map.Entry<String, Integer> each : before.entrySet()) {
      inspect(each.getKey() + ".backup", restored -> assertHolds(restored, each.getValue()));
    }
  }

  /** The copy takes seconds: the other node has stopped long before its end. */
  @Test
  void backup_isWhole_whenTheLendingNodeStops() throws Exception {
    String slow =
        """
        raft-actors.snapshots.send-bytes-per-second = 64 KiB
        raft-actors.partition.snapshot-chunk-bytes = 16 KiB
        raft-actors.partition.snapshot-resend-after = 1s
        raft-actors.partition.snapshot-timeout = 3s
        """;
    String text = "x".repeat(10_000);
    try (RealCluster cluster = new RealCluster(directory, NODES.toArray(String[]::new))) {
      FOUNDERS.forEach(id -> cluster.founder(id, FOUNDERS, slow));
      cluster.awaitReady();
      cluster.join("n4", "", "n1", "n2", "n3");
      awaitMoves(cluster);
      for (int i = 0; i < 100; i++) {
        // With ids, kept results would double the snapshot, whose size sets the time of the copy.
        cluster.putWithoutId("n1", "key" + i, text);
      }
      MappedPartition moved =
          partitions(cluster).stream().filter(each -> holds(each, "n4")).findFirst().orElseThrow();
      String maker =
          FOUNDERS.stream().filter(each -> !holds(moved, each)).findFirst().orElseThrow();
      String lender = moved.replicas().get(0).node().value();

      Set<Path> earlier = snapshots(lender, moved);
      CompletableFuture<Void> backup =
          CompletableFuture.runAsync(
              () -> {
                try {
                  backUp(cluster, maker, "backup");
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
      await()
          .atMost(LONG)
          .ignoreException(UncheckedIOException.class) // Files come and go while they are listed.
          .until(() -> !earlier.containsAll(snapshots(lender, moved)));
      cluster.down(lender);
      Await.done(backup);
    }
    inspect(
        "backup",
        restored -> {
          for (int i = 0; i < 100; i++) {
            assertThat(restored.read("m1", "key" + i, ReadLevel.LINEARIZABLE)).isEqualTo(text);
          }
        });
  }

  private Set<Path> snapshots(String node, MappedPartition partition) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve(node).resolve("snapshots"))) {
      return files
          .filter(file -> file.toString().endsWith(".snapshot"))
          .filter(file -> file.toString().contains("/" + partition.id().value() + "/"))
          .collect(Collectors.toSet());
    }
  }
}
