package org.raftactors.cluster.scenarios.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.discovery.Discovery;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.fixtures.Retry;

/** Runs the example {@code MulticastDiscovery}, which sends only on the loopback interface here. */
@Tag("release")
@Tag("nodes")
@EnabledOnOs(OS.LINUX)
class MulticastTest {
  private static final String JOINS = "raft-actors.node { join = on, initial-nodes = [] }";

  /** The port keeps simultaneous runs of this test apart. */
  private final String multicast =
      example()
          + "\npekko.discovery.multicast { interface = lo, port = %s }"
              .formatted(Ports.roster("group").get(0).replaceAll(".*:", ""));

  @TempDir private Path directory;

  private static String example() {
    String object =
        ConfigFactory.parseResources("multicast.conf")
            .resolve()
            .root()
            .render(ConfigRenderOptions.concise());
    return object.substring(1, object.length() - 1);
  }

  private static List<String> lookUp(ActorSystem<?> system, String service) {
    return done(Discovery.get(system).discovery().lookup(service, Duration.ofSeconds(5)))
        .getAddresses()
        .stream()
        .map(target -> target.host() + ":" + target.getPort().orElseThrow())
        .toList();
  }

  @Test
  void nodeAndClient_findTheirCluster_whenTwoClustersAnswer() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "stranger")) {
      String id = done(cluster.founder("n1", List.of("n1"), multicast).started()).clusterId();
      var stranger = cluster.founder("stranger", List.of("stranger"), multicast);
      done(stranger.started());
      cluster.put("n1", "a", "1");

      var joiner =
          cluster.up("n2", JOINS, multicast, "raft-actors.node.cluster-id = \"" + id + "\"");
      var web =
          cluster.remote(
              multicast, "raft-actors.remote { nodes = [], cluster-id = \"" + id + "\" }");
      var client = RaftRemote.get(web).client(Register.APPLICATION.codecs());

      assertThat(done(joiner.started()).clusterId()).isEqualTo(id);
      assertThat(Retry.read(() -> client.read("a", "a", ReadLevel.LINEARIZABLE)).result())
          .isEqualTo("1");
      assertThat(mapOf(stranger.node()).nodes()).hasSize(1);
      List<String> nodes = cluster.roster.stream().map(each -> each.replaceAll(".*@", "")).toList();
      await()
          .atMost(LONG)
          .untilAsserted(() -> assertThat(lookUp(web, "wallet")).hasSameElementsAs(nodes));
      assertThat(lookUp(web, "shop")).isEmpty();
    }
  }

  @Test
  void node_joinsNoCluster_withoutItsId() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      done(cluster.founder("n1", List.of("n1"), multicast).started());

      var joiner = cluster.up("n2", JOINS, multicast);

      await()
          .atMost(LONG)
          .until(
              () ->
                  done(joiner.node().health())
                      .problems()
                      .toString()
                      .contains("multicast needs raft-actors.node.cluster-id"));
      assertThat(mapOf(cluster.get("n1").node()).nodes()).hasSize(1);
    }
  }
}
