package org.raftactors.cluster.scenarios.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;

/** Lists of nodes as people write them. */
@Tag("release")
@Tag("nodes")
class AddressListsTest {

  private static final String NAMED = "pekko.remote.artery.canonical.hostname = localhost";

  @TempDir private Path directory;

  @Test
  void foundersJoinerAndClient_findEachOther_whenTheListsHaveCapitals() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      String founders =
          cluster
              .nodes(List.of("n1", "n2"))
              .replace("n1@127.0.0.1", "n1@localhost")
              .replace("n2@127.0.0.1", "n2@LocalHost");
      cluster.up("n1", NAMED, founders);
      cluster.up("n2", NAMED, founders);
      cluster.awaitReady();
      cluster.put("n1", "a", "1");

      String capitals = founders.replace("localhost", "LOCALHOST");
      cluster.up("n3", NAMED, capitals, "raft-actors.node.join = on");
      cluster.awaitReady();
      assertThat(cluster.read("n3", "a", ReadLevel.LINEARIZABLE)).isEqualTo("1");

      var system = cluster.remote(capitals.replace("node.initial-nodes", "remote.nodes"));
      var client = RaftRemote.get(system).client(Register.APPLICATION.codecs());
      assertThat(done(client.read("a", "a", ReadLevel.LINEARIZABLE)).resultOrThrow())
          .isEqualTo("1");
      assertThat(cluster.all()).allMatch(each -> each.node().alarms().stateDifferences() == 0);
    }
  }

  @Test
  void node_isAdmittedByOneCluster_whenItsListNamesTwo() {
    try (RealCluster cluster = new RealCluster(directory, "a", "b", "joiner")) {
      var founders =
          List.of(cluster.founder("a", List.of("a")), cluster.founder("b", List.of("b")));
      cluster.put("a", "k", "1");
      cluster.put("b", "k", "1");
      done(cluster.join("joiner", "", "a", "b").started());
      assertThat(founders)
          .extracting(founder -> done(founder.node().cluster().nodes()).size())
          .containsExactlyInAnyOrder(1, 2);
    }
  }
}
