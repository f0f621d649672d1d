package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.commands.post.IdLifetime;

/** A client without a replica cannot weaken the nodes' promises unnoticed. */
class ClientSettingsTest {

  private static final String KEY = Clients.KEYS.get(0);
  private static final String SHORTER = "kept for only 60 s";

  @Test
  void recordingLeader_keepsAnIdForItsOwnTime_whenItReplaysWithAShorterTime() {
    Map<String, Object> recording = Map.of(Recording.SETTING, true, StateDisk.SETTING, true);
    try (var cluster = new SteeredCluster(1, recording, false).start()) {
      RemoteProcess client = client(cluster, IdLifetime.SETTING, "1m");
      String first = write(cluster, client, "first");
      cluster.node(1).kill();
      cluster.node(1).settings().put(IdLifetime.SETTING, "1m");
      cluster.start();

      passWithWrites(cluster, client);

      assertThat(write(cluster, client, "first")).isEqualTo(first);
      assertThat(cluster.warnings(SHORTER)).isZero();
    }
  }

  @Test
  void leader_reportsAShorterTime_whenIdsAreOnTheHeap() {
    try (var cluster = new SteeredCluster(1, Map.of(), false).start()) {
      RemoteProcess client = client(cluster, IdLifetime.SETTING, "1m");
      String first = write(cluster, client, "first");

      passWithWrites(cluster, client);

      assertThat(write(cluster, client, "first")).isNotEqualTo(first);
      assertThat(cluster.warnings(SHORTER)).isOne();
      assertThat(cluster.findings("ids-expire-early")).singleElement().asString().contains(SHORTER);
      cluster.pass(601);
      assertThat(cluster.findings("ids-expire-early")).isEmpty();
    }
  }

  @Test
  void client_keepsToTheClusterIdOfNodes_whenItHasNoOwn() {
    try (var cluster = new SteeredCluster(1, Map.of(), false).start()) {
      assertThat(client(cluster, "raft-actors.node.cluster-id", "other").remote().clusterId())
          .isEmpty();
    }
  }

  private static RemoteProcess client(SteeredCluster cluster, String setting, String value) {
    Map<String, Object> settings =
        Map.of("raft-actors.remote.nodes", List.of(cluster.node(1).rosterEntry()), setting, value);
    var client = new RemoteProcess(cluster.site.network(), "client", "10.2.0.1", settings);
    cluster.pass(5);
    return client;
  }

  private static void passWithWrites(SteeredCluster cluster, RemoteProcess client) {
    for (int i = 0; i < 20; i++) {
      cluster.pass(9);
      write(cluster, client, "other-" + i);
    }
  }

  private static String write(SteeredCluster cluster, RemoteProcess client, String id) {
    String command = KEY + " " + cluster.world.now();
    var sent =
        CompletableFuture.supplyAsync(
            () -> client.client(KEY).proposeOnce(KEY, command, RequestId.of(id, "write")),
            client.process());
    return cluster.answer(sent.thenCompose(stage -> stage)).resultOrThrow();
  }
}
