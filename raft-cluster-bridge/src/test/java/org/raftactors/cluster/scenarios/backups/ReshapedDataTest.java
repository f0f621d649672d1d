package org.raftactors.cluster.scenarios.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.operations.recovery.StoppedNodes;
import org.raftactors.cluster.internal.operations.recovery.SurvivorReport;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;

/**
 * Backup, restore, inspection and recovery of partitions that were split, merged, named and moved.
 */
@Tag("release")
@Tag("nodes")
class ReshapedDataTest {

  private static final int INITIAL = 4;
  private static final List<String> KEYS = IntStream.range(0, 64).mapToObj(i -> "key" + i).toList();

  @TempDir private Path directory;

  private static PartitionId p(long id) {
    return new PartitionId(id);
  }

  private static ClusterPartitions partitions(RealCluster cluster, String node) {
    return cluster.get(node).node().cluster().partitions();
  }

  /** Asks again while a partition is busy. */
  private static void change(
      ClusterPartitions partitions,
      Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    await()
        .atMost(LONG)
        .until(
            () -> done(partitions.whenDone(done(request.apply(partitions)))),
            PartitionChange.Done.class::isInstance);
  }

  private static String read(RaftClient<String, String, String> client, String key) {
    ReadResult<String> read = done(client.read(key, key, ReadLevel.LINEARIZABLE, LONG));
    return read instanceof ReadResult.Answered<String> answered
        ? answered.result()
        : read.toString();
  }

  private static RaftClient<String, String, String> ledger(RealCluster cluster, String node) {
    return cluster
        .get(node)
        .client()
        .forPartition(partitions(cluster, node).named("ledger").orElseThrow().id());
  }

  private static void assertHoldsAll(RealCluster cluster, String node) {
    assertThat(KEYS).map(key -> read(cluster.get(node).client(), key)).isEqualTo(KEYS);
    assertThat(read(ledger(cluster, node), "sum")).isEqualTo("7");
  }

  @Test
  void everyKey_isFound_afterBackupRestoreAndRecovery() throws Exception {
    Path backup = directory.resolve("backup");
    try (RealCluster old = new RealCluster(directory, "n1", "n2")) {
      old.founder("n1", List.of("n1"), "raft-actors.node.partitions = " + INITIAL);
      old.awaitReady();
      // Ids would raise the level, and the backup would no longer have format 2.
      KEYS.forEach(key -> old.putWithoutId("n1", key, key));
      ClusterPartitions partitions = partitions(old, "n1");
      done(partitions.balance(false));
      old.join("n2", "", "n1");
      change(partitions, all -> all.split(p(3)));
      change(partitions, all -> all.create("ledger"));
      done(ledger(old, "n1").renewingSession().propose("sum", "sum=7", LONG));
      change(partitions, all -> all.move(p(3), new NodeId("n1"), new NodeId("n2")));
      change(partitions, all -> all.merge(p(1), p(2)));
      change(partitions, all -> all.split(p(4)));
      try (InputStream stream = old.get("n1").node().backup(LONG)) {
        InputStream intoFirstSnapshot = new ByteArrayInputStream(stream.readNBytes(256));
        change(partitions, all -> all.split(p(4)));
        assertThat(
                BackupFile.write(new SequenceInputStream(intoFirstSnapshot, stream), backup)
                    .parts())
            .hasSize(6);
      }
      recoverWithoutP3(old);
    }
    Path elsewhere = directory.resolve("elsewhere");
    try (RealCluster restored = new RealCluster(elsewhere, "m1", "m2")) {
      Restore.restore(backup, elsewhere.resolve("m1"));
      restored.up("m1");
      promoteStandby(backup, elsewhere.resolve("m2"));
      restored.up("m2");
      restored.awaitReady();
      assertHoldsAll(restored, "m2");
      assertThat(restored.get("m1").node().partitionIds()).doesNotContain(p(2));
      recoverWithinPlans(restored, elsewhere.resolve("m1"));
    }
  }

  /** Brings a backup of format 2 to a node by way of an archive and a cold standby. */
  private void promoteStandby(Path backup, Path node) throws IOException {
    BackupStore archive =
        BackupStore.inDirectory(Files.createDirectory(directory.resolve("archive")));
    new BackupArchive(archive, 1, directory).add(() -> Files.newInputStream(backup));
    Standby standby = new Standby(directory.resolve("standby"));
    assertThat(standby.follow(archive).problems()).isEmpty();
    standby.promote(node);
  }

  /** The empty partition that takes the place of the lost one knows its range. */
  private void recoverWithoutP3(RealCluster cluster) throws IOException {
    KeyRange lost = partitions(cluster, "n1").get(p(3)).orElseThrow().range().orElseThrow();
    await().atMost(LONG).until(() -> cluster.get("n1").node().partition(p(3)).isEmpty());
    cluster.down("n2");
    cluster.down("n1");
    ClusterRecovery survivor = ClusterRecovery.of(directory.resolve("n1"));
    List<SurvivorReport> reports = List.of(survivor.collect());
    survivor.apply(
        ClusterRecovery.plan(
            reports, Set.copyOf(ClusterRecovery.plan(reports, Set.of()).unaccepted())));
    cluster.founder("n1", List.of("n1"));
    cluster.awaitReady();
    KEYS.stream().filter(lost::contains).forEach(key -> cluster.put("n1", key, key));
    change(partitions(cluster, "n1"), all -> all.merge(p(3), all.list().get(2).id()));
    cluster.down("n1");
    assertStoresAll(directory.resolve("n1"));
  }

  private static void assertStoresAll(Path node) throws IOException {
    try (NodeData data = NodeData.open(node)) {
      assertThat(data.verify()).noneMatch(finding -> finding.isDamage());
      for (String key : KEYS) {
        ReplicaData replica = data.replica(data.partitionOf(key));
        try (var state =
            replica.asOfUncommitted(
                replica.last().index(), PlainCodecs.TEXT, id -> new Register())) {
          assertThat(state.query(key)).isEqualTo(key);
          assertThat(KEYS)
              .allSatisfy(
                  other ->
                      assertThat(data.holds(replica.partition(), state, other))
                          .isEqualTo(state.query(other).equals(other)));
        }
      }
    }
  }

  /** The survivor has the entries of a split and of a merge, and has applied neither. */
  private static void recoverWithinPlans(RealCluster cluster, Path node) throws IOException {
    KeyRange first = partitions(cluster, "m1").list().get(0).range().orElseThrow();
    ClusterPartition source = partitions(cluster, "m1").list().get(2);
    KeyRange absorbed = source.range().orElseThrow();
    cluster.down("m2");
    cluster.down("m1");
    StoppedNodes.appendReshaping(
        node,
        p(1),
        new Attachment.Split(
            1,
            99,
            new Span(INITIAL, 0, 0),
            new Span(INITIAL, 1, first.last()),
            List.of(),
            List.of()));
    StoppedNodes.appendReshaping(node, source.id(), new Attachment.Seal(2, 3));
    StoppedNodes.appendReshaping(
        node,
        p(3),
        new Attachment.Absorb(
            2,
            source.id().value(),
            source.generation() + 1,
            new Span(INITIAL, absorbed.first(), absorbed.last()),
            0));
    try (NodeData data = NodeData.open(node)) {
      ReplicaData parent = data.replica(p(1));
      try (var state =
          parent.asOfUncommitted(parent.last().index(), PlainCodecs.TEXT, id -> new Register())) {
        assertThat(KEYS).map(state::query).containsOnly("(none)");
      }
    }
    ClusterRecovery survivor = ClusterRecovery.of(node);
    List<SurvivorReport> reports = List.of(survivor.collect());
    assertThat(ClusterRecovery.plan(reports, Set.of()).unaccepted()).containsExactly(p(3));
    survivor.apply(ClusterRecovery.plan(reports, Set.of(p(3))));
    cluster.up("m1");
    cluster.awaitReady();
    assertHoldsAll(cluster, "m1");
  }
}
