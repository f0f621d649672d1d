package org.raftactors.cluster.scenarios.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.PoisonPill;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ReadLevel;
import org.raftactors.Role;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.fixtures.Retry;

/** Nothing here sends a request while it waits: a look at the status wakes nobody. */
@Tag("release")
@Tag("nodes")
class SleepingPartitionsTest {
  private static final PartitionId ONLY = new PartitionId(1);
  private static final List<String> ALL = List.of("n1", "n2", "n3");
  private static final String[] SLEEPY = {
    "raft-actors.sleep.after = 100ms", "raft-actors.node.partitions = 1", RealCluster.ABRUPT
  };

  @Test
  @DisplayName("102, L-2: a sleeping partition wakes when it must, and sleeps again")
  void partition_wakesAndSleepsAgain_afterEachFault(@TempDir Path directory) {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      ALL.forEach(id -> cluster.up(id, SLEEPY));
      cluster.awaitReady();
      timerFires(cluster);
      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(done(cluster.get("n1").node().cluster().explain(ONLY)).summary())
                      .contains("and sleeps"));
      killedLeaderIsReplacedAndCatchesUp(cluster);
      lonelyLeaderStepsDown(cluster);
      stoppedLeaderIsReplacedWhileItsNodeLives(cluster);
    }
  }

  private static void timerFires(RealCluster cluster) {
    RaftClient<String, String, String> client = cluster.get(awaitAsleep(cluster, ALL)).client();
    long index =
        Retry.commit(name -> client.setTimer("k", name, Instant.now().plusSeconds(2), "k=fired"))
            .token()
            .index();
    await().atMost(LONG).until(() -> cluster.status("n1", ONLY).appliedIndex() > index);
    await()
        .atMost(LONG)
        .untilAsserted(
            () -> assertThat(cluster.read("n1", "k", ReadLevel.LINEARIZABLE)).isEqualTo("fired"));
  }

  private static void killedLeaderIsReplacedAndCatchesUp(RealCluster cluster) {
    String killed = awaitAsleep(cluster, ALL);
    cluster.kill(killed);
    cluster.put(awaitAsleep(cluster, without(killed)), "k", "missed");
    awaitAsleep(cluster, without(killed));
    done(cluster.up(killed, SLEEPY).started());
    awaitAsleep(cluster, ALL);
    ReadLevel freshest = ReadLevel.stale(Duration.ofNanos(1));
    await()
        .atMost(LONG)
        .untilAsserted(() -> assertThat(cluster.read(killed, "k", freshest)).isEqualTo("missed"));
  }

  private static void lonelyLeaderStepsDown(RealCluster cluster) {
    String leader = awaitAsleep(cluster, ALL);
    without(leader).forEach(cluster::kill);
    await()
        .atMost(LONG)
        .until(
            () -> cluster.status(leader, ONLY),
            status -> status.leader().isEmpty() && status.asleep());
    without(leader).forEach(id -> cluster.up(id, SLEEPY));
    cluster.awaitReady();
  }

  private static void stoppedLeaderIsReplacedWhileItsNodeLives(RealCluster cluster) {
    String stuck = awaitAsleep(cluster, ALL);
    cluster
        .get(stuck)
        .system()
        .classicSystem()
        .actorSelection("/system/raft-node/p-1")
        .tell(PoisonPill.getInstance(), ActorRef.noSender());
    await().atMost(LONG).until(() -> leaderAmong(cluster, without(stuck)).isPresent());
  }

  /** Waits until the nodes sleep with the same state, and returns the one that leads. */
  private static String awaitAsleep(RealCluster cluster, List<String> nodes) {
    return await()
        .atMost(LONG)
        .until(
            () -> leaderAmong(cluster, nodes).filter(any -> sleepAlike(cluster, nodes)),
            Optional::isPresent)
        .orElseThrow();
  }

  private static boolean sleepAlike(RealCluster cluster, List<String> nodes) {
    List<PartitionStatus> statuses = nodes.stream().map(id -> cluster.status(id, ONLY)).toList();
    long last = statuses.get(0).lastIndex();
    return statuses.stream().allMatch(status -> status.asleep() && status.appliedIndex() == last);
  }

  private static Optional<String> leaderAmong(RealCluster cluster, List<String> nodes) {
    return nodes.stream().filter(id -> cluster.status(id, ONLY).role() == Role.LEADER).findFirst();
  }

  private static List<String> without(String node) {
    return ALL.stream().filter(id -> !id.equals(node)).toList();
  }
}
