package org.raftactors.cluster.scenarios.security;

import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Via;

/** Nodes with TLS restart at each other's addresses. */
@Tag("release")
@Tag("nodes")
class SwappedAddressesTest {

  private static final List<String> ALL = List.of("n1", "n2", "n3");

  @TempDir Path directory;

  @Test
  void runningNodeAndClient_followBothNodes() {
    try (RealCluster cluster =
        new RealCluster(directory, "n1", "n2", "n3").through(Via.REMOTE_TLS)) {
      ALL.forEach(id -> cluster.founder(id, ALL));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      List<String> old = cluster.roster;
      List<String> swapped =
          List.of(old.get(1).replace("n2@", "n1@"), old.get(0).replace("n1@", "n2@"), old.get(2));
      cluster.down("n1");
      cluster.down("n2");

      for (int i = 0; i < 2; i++) {
        cluster.up(
            ALL.get(i),
            "raft-actors.node.initial-nodes = " + quoted(swapped),
            "pekko.remote.artery.canonical.port = " + swapped.get(i).replaceAll(".*:", ""));
      }

      await()
          .atMost(LONG)
          .until(() -> ALL.stream().allMatch(id -> done(cluster.get(id).node().ready())));
      await()
          .atMost(LONG)
          .until(
              () ->
                  done(cluster.get("n3").node().cluster().explain())
                      .summary()
                      .contains("reaches 3 of 3"));
      RaftRemote client =
          RaftRemote.get(cluster.remote("raft-actors.remote.nodes = " + quoted(old.subList(0, 2))));
      await().atMost(LONG).until(() -> client.clusterId().isPresent());
    }
  }

  private static List<String> quoted(List<String> entries) {
    return entries.stream().map(entry -> '"' + entry + '"').toList();
  }
}
