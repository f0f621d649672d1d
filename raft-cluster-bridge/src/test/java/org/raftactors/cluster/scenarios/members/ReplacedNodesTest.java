package org.raftactors.cluster.scenarios.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.RealCluster;

/** A cluster of which no first node is left. */
@Tag("release")
@Tag("nodes")
class ReplacedNodesTest {

  private static final List<String> FIRST = List.of("n1", "n2", "n3");
  private static final List<String> LATER = List.of("n4", "n5", "n6");
  private static final int KEYS = 10;

  @TempDir private Path directory;

  /** The nodes that each later one joins by: n4 knows none that is left in the end. */
  private static final List<String[]> CONTACTS =
      List.of(new String[] {"n2", "n3"}, new String[] {"n3", "n4"}, new String[] {"n4", "n5"});

  private static void assertHasAll(RealCluster cluster, String node) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(cluster.read(node, "key" + i, ReadLevel.LINEARIZABLE)).isEqualTo("text" + i);
    }
  }

  @Test
  void laterNodes_findEachOther_afterAllHaveStopped() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4", "n5", "n6")) {
      FIRST.forEach(id -> cluster.founder(id, FIRST));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      for (int i = 0; i < KEYS; i++) {
        cluster.put("n1", "key" + i, "text" + i);
      }
      for (int i = 0; i < FIRST.size(); i++) {
        String old = FIRST.get(i);
        String next = LATER.get(i);
        cluster.down(old);
        cluster.join(next, old, CONTACTS.get(i));
        cluster.awaitMoved(next, old, next);
      }
      cluster.awaitReady();
      assertHasAll(cluster, "n5");

      LATER.forEach(cluster::down);
      for (int i = 0; i < FIRST.size(); i++) {
        cluster.join(LATER.get(i), FIRST.get(i), CONTACTS.get(i));
      }
      cluster.awaitReady();
      for (String node : LATER) {
        assertHasAll(cluster, node);
        cluster.put(node, "by " + node, "text");
      }
    }
  }

  @Test
  void nodeThatWasAway_findsTheOthers_whenAllThatItKnewHaveLeft() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4", "n5")) {
      FIRST.forEach(id -> cluster.founder(id, FIRST));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      cluster.put("n1", "a", "1");
      cluster.down("n3");
      for (int i = 0; i < 2; i++) {
        String next = LATER.get(i);
        cluster.join(next, "", "n1", "n2");
        cluster.awaitReady(next);
      }
      for (String old : List.of("n1", "n2")) {
        RaftCluster operator = cluster.get("n4").node().cluster();
        accepted(() -> operator.leave(new NodeId(old)));
        done(cluster.get(old).system().getWhenTerminated());
        cluster.down(old);
      }
      cluster.put("n5", "a", "2");

      cluster.founder("n3", FIRST);
      cluster.awaitReady();
      cluster.down("n5"); // now it is needed
      assertThat(cluster.read("n3", "a", ReadLevel.LINEARIZABLE)).isEqualTo("2");
    }
  }
}
