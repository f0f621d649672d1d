package org.raftactors.cluster.scenarios.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.fixtures.GatedRegisters;
import org.raftactors.cluster.fixtures.RealCluster;

/** A node whose replica of the system partition gives it no map any more. */
@Tag("release")
@Tag("nodes")
class LaggingMapTest {

  /** A map of so many partitions takes several messages. */
  private static final String SETTINGS =
      "raft-actors.node { partitions = 100, eager-partitions = 1, background-starts-per-second = 1"
          + " }";

  @Test
  void client_followsASplit_byTheMapOfAnotherNode(@TempDir Path directory) {
    try (RealCluster cluster = new RealCluster(directory, "a", "b", "c")) {
      Stream.of("a", "b", "c")
          .forEach(id -> cluster.up(id, new GatedRegisters().application(), SETTINGS));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      ClusterPartitions atA = cluster.get("a").node().cluster().partitions();
      ClusterPartitions atC = cluster.get("c").node().cluster().partitions();
      // The plan is to raise the level, and a plain write is to follow the split: no ids here.
      cluster.putWithoutId("c", "key", "before");
      // The first plan raises the level, from which on requests name a generation.
      done(atC.whenDone(granted(() -> atC.splitAt("other"))));
      PartitionId parent = atC.ownerOf("key").id();
      stopSystemReplica(cluster.get("c"));

      PartitionChange split = done(atA.whenDone(granted(() -> atA.splitAt("key"))));

      assertThat(split).isInstanceOf(PartitionChange.Done.class);
      assertThat(done(cluster.get("c").client().read("key", "key", ReadLevel.LINEARIZABLE, LONG)))
          .isInstanceOfSatisfying(
              ReadResult.Answered.class, read -> assertThat(read.result()).isEqualTo("before"));
      cluster.putWithoutId("c", "key", "meanwhile");
      try (RaftSession<String, String> session = cluster.get("c").client().renewingSession()) {
        assertThat(done(session.propose("key", "key=after", LONG)))
            .isInstanceOf(ProposalResult.Committed.class);
      }
      assertThat(cluster.read("a", "key", ReadLevel.LINEARIZABLE)).isEqualTo("after");
      // The parent would answer without the key, and c lists no other partition for it.
      assertThat(done(cluster.get("c").client().read(parent, "key", ReadLevel.LINEARIZABLE, LONG)))
          .isInstanceOf(ReadResult.Rejected.class);
      // A recovery from c relies on this: c stores nothing that its own map does not have.
      assertThat(atC.ownerOf("key").id()).isEqualTo(parent);
      assertThat(cluster.get("c").node().partition(((PartitionChange.Done) split).partition()))
          .isEmpty();
    }
  }

  private static void stopSystemReplica(RealCluster.Running node) {
    var replica =
        done(
            node.system().classicSystem().actorSelection("/system/raft-node/p-0").resolveOne(LONG));
    done(Patterns.gracefulStop(replica, LONG, PoisonPill.getInstance()));
  }
}
