package org.raftactors.cluster.scenarios.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;
import static org.raftactors.fixtures.FileTrees.copy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus.State;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.persistence.rocksdb.RocksDbCleanup;

/** Operators who put back less than a node has promised: no acknowledged write is lost by it. */
@Tag("release")
@Tag("nodes")
class ForgottenDataTest {

  private static final PartitionId FIRST = new PartitionId(1);
  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final String ONE = "raft-actors.node.partitions = 1";

  @TempDir Path directory;

  private RealCluster cluster;
  private String clusterId = "";

  @BeforeEach
  void start() {
    cluster = new RealCluster(directory, "n1", "n2", "n3");
    IDS.forEach(id -> cluster.up(id, ONE));
    cluster.awaitReady();
    clusterId = done(cluster.get("n1").started()).clusterId();
    cluster.put("n1", "account", "100");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private interface Act {
    void run() throws Exception;
  }

  /** 250 is on n1 and n2 when n2 loses it; n3 has only 100. */
  private void acknowledge250_then(Act operator) throws Exception {
    cluster.down("n3");
    cluster.awaitReady("n1", "n2");
    cluster.put("n1", "account", "250");
    cluster.down("n2");
    cluster.down("n1");
    operator.run();
    cluster.up("n2", ONE);
    cluster.up("n3", ONE);
  }

  private void expect250OnceAllAreBack() {
    cluster.up("n1", ONE);
    cluster.awaitReady("n1", "n3");
    assertThat(cluster.read("n3", "account", ReadLevel.LINEARIZABLE)).isEqualTo("250");
  }

  @Test
  void nodeWithAnOlderCopyOfItsDisk_isRefusedAndTheOthersContinue() throws Exception {
    cluster.down("n2");
    copy(directory.resolve("n2"), directory.resolve("night"));
    cluster.up("n2", ONE);
    cluster.awaitReady();
    acknowledge250_then(
        () -> {
          cluster.wipe("n2");
          copy(directory.resolve("night"), directory.resolve("n2"));
        });
    await().atMost(LONG).until(() -> !done(cluster.get("n2").node().live()));
    expect250OnceAllAreBack();
  }

  private void withTheStoreOfN2(Act1 act) throws Exception {
    ActorSystem<Void> tool =
        ActorSystem.create(
            Behaviors.empty(), "tool", NodeConfigs.of("n2", cluster.roster, directory, ONE));
    try {
      act.run(new RocksDbCleanup(tool));
    } finally {
      ActorTestKit.shutdown(tool, LONG);
    }
  }

  private interface Act1 {
    void run(RocksDbCleanup cleanup) throws Exception;
  }

  @Test
  void replicaWithAForgottenJournal_neverVotes() throws Exception {
    acknowledge250_then(
        () -> withTheStoreOfN2(cleanup -> done(cleanup.forget(clusterId + "|1|2"))));
    done(cluster.get("n2").started());
    await().atMost(LONG).until(() -> cluster.status("n2", FIRST).state() == State.FAILED);
    assertThat(cluster.status("n2", FIRST).detail()).contains("partition 1 has begun here");
    expect250OnceAllAreBack();
  }

  @Test
  void replicaWithoutItsEvents_neverVotes() throws Exception {
    acknowledge250_then(
        () -> withTheStoreOfN2(cleanup -> done(cleanup.deleteAll(clusterId + "|1|2"))));
    done(cluster.get("n2").started());
    await().atMost(LONG).until(() -> cluster.status("n2", FIRST).state() == State.FAILED);
    assertThat(cluster.status("n2", FIRST).detail()).contains("all are gone");
    expect250OnceAllAreBack();
  }

  /** n1 has moved to another machine with a copy of its disk, and the old one is started again. */
  @Test
  void oneOfTwoCopies_serves_whileTheAddressOfTheNodeChanges() throws Exception {
    List<String> moved = new ArrayList<>(cluster.roster);
    moved.set(0, Ports.roster("n1").get(0));
    Path other = directory.resolve("other");
    Files.createDirectories(other);
    try (RealCluster after = new RealCluster(directory, moved);
        RealCluster machine = new RealCluster(other, moved)) {
      cluster.down("n1");
      copy(directory.resolve("n1"), other.resolve("n1"));
      done(machine.up("n1", ONE).started());
      cluster.up("n1", ONE);
      await().atMost(LONG).until(() -> !done(cluster.get("n1").node().live()));
      cluster.down("n3");
      // The last acknowledged value, and the later ones whose outcomes are unknown.
      List<String> possible = new ArrayList<>(List.of("100"));
      for (int i = 1; i <= 5; i++) {
        ProposalResult<String> outcome =
            done(
                cluster
                    .get("n2")
                    .client()
                    .propose("account", "account=" + i, Duration.ofSeconds(5)));
        if (outcome instanceof ProposalResult.Committed) {
          possible.clear();
        }
        if (!(outcome instanceof ProposalResult.Rejected)) {
          possible.add(String.valueOf(i));
        }
      }
      cluster.down("n2");
      after.up("n3", ONE);
      after.awaitReady("n3");
      assertThat(after.read("n3", "account", ReadLevel.LINEARIZABLE)).isIn(possible);
    }
  }
}
