package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.internal.RealStoreFaults;

/**
 * A power cut of all nodes after which two of the three disks have lost the end of the last write,
 * which was acknowledged: files as they are on disks, cut in the middle of a record.
 */
@Tag("long")
class TornEndsTest {

  private static final List<String> IDS = List.of("n1", "n2", "n3");

  /** Nothing else tells then that the last write was synced. */
  private static final String[] SETTINGS = {
    "raft-actors.node.partitions = 1", "raft-actors.persistence.rocksdb.store.mark-interval = 1h",
  };

  @TempDir Path directory;

  private static void copy(Path from, Path to) {
    FileTrees.copy(from, to, file -> !file.endsWith("next.segment.new"));
  }

  private static List<Path> files(Path node, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(node)) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }

  /** The write that is torn is to be the account, and not a late note of the start. */
  private static void awaitNotesWritten(RealCluster.Running node) {
    RocksDbStore store = RocksDbStores.get(node.system()).open();
    AtomicLong last = new AtomicLong(-1);
    await()
        .atMost(LONG)
        .during(Duration.ofSeconds(3))
        .until(
            () -> {
              long batch = store.syncedBatch().orElseThrow();
              return last.getAndSet(batch) == batch;
            });
  }

  @Test
  void writesLostOnTwoDisks_areThere_onceTheThirdIsUp() throws Exception {
    Path after = Files.createDirectories(directory.resolve("after"));
    RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3");
    try (cluster) {
      IDS.forEach(id -> cluster.up(id, SETTINGS));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      awaitNotesWritten(cluster.get("n3"));
      // An id would raise the level, and the last write might then be the note of that level.
      cluster.putWithoutId("n1", "account", "100");
      await()
          .atMost(LONG)
          .until(
              () ->
                  IDS.stream()
                          .map(id -> cluster.status(id, new PartitionId(1)).durableIndex())
                          .distinct()
                          .count()
                      == 1);
      for (String id : IDS) {
        copy(directory.resolve(id), after.resolve(id));
      }
    }
    RealStoreFaults.tearLastBlock(after.resolve("n1"));
    RealStoreFaults.tearLastBlock(after.resolve("n2"));
    try (RealCluster back = new RealCluster(after, cluster.roster)) {
      back.up("n1", SETTINGS);
      back.up("n2", SETTINGS);
      back.all().forEach(each -> done(each.started()));
      ProposalResult<String> alone =
          done(back.get("n1").client().propose("other", "other=1", Duration.ofSeconds(6)));
      assertThat(alone).isNotInstanceOf(ProposalResult.Committed.class);
      assertThat(done(back.get("n1").node().health()).problems())
          .anyMatch(text -> text.contains(".unreadable") && text.contains("delete that file"));

      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(
                          done(back.get("n1").node().cluster().explain(new PartitionId(1)))
                              .findings())
                      .filteredOn(finding -> finding.code().equals("doubtful-log-end"))
                      .anySatisfy(
                          finding ->
                              assertThat(finding.remedy())
                                  .contains("Bring back n3", ".unreadable")));

      back.up("n3", SETTINGS);
      back.awaitReady();

      assertThat(back.read("n1", "account", ReadLevel.LINEARIZABLE)).isEqualTo("100");
      for (String id : IDS) {
        await().atMost(LONG).until(() -> files(after.resolve(id), ".unreadable").isEmpty());
      }
    }
  }
}
