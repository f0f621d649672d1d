package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.judges.Quorums;
import org.raftactors.cluster.nodesim.machine.Machine;

/** A new node names its cluster by id, and asks at the addresses of another cluster. */
@Tag("long")
class JoinerOfAnotherClusterTest {

  @Test
  void joinerThatExpectsAnotherId_isRefused_beforeTheClusterListsIt() {
    try (SteeredCluster cluster = new SteeredCluster(1, Map.of()).start()) {
      List<Machine.Exit> exits = new ArrayList<>();
      Machine stranger = join(cluster, "another");
      stranger.onExit(exits::add);
      Machine member = join(cluster, cluster.node(1).process().clusterId());

      cluster.world.runUntil(
          () -> !exits.isEmpty() && cluster.site.serving().contains(member), Duration.ofMinutes(1));

      assertThat(cluster.site.serving()).contains(member);
      assertThat(exits).singleElement().extracting(Machine.Exit::code).isEqualTo(78);
      assertThat(exits.get(0).reason()).contains("raft-actors.node.cluster-id is another");
      assertThat(Quorums.isMember(cluster.site, stranger)).isFalse();
    }
  }

  @Test
  void joinerWithoutAnId_isRefused_whileAMemberRestartsWithoutIt() {
    try (SteeredCluster cluster = new SteeredCluster(1, Map.of()).start()) {
      List<Machine.Exit> exits = new ArrayList<>();
      Machine joiner = join(cluster, "");
      joiner.onExit(exits::add);
      cluster.pass(20);
      assertThat(exits).singleElement().extracting(Machine.Exit::code).isEqualTo(78);
      assertThat(exits.get(0).reason()).contains("raft-actors.node.cluster-id is empty");
      assertThat(Quorums.isMember(cluster.site, joiner)).isFalse();

      for (String id : List.of(cluster.node(1).process().clusterId(), "")) {
        joiner.kill();
        joiner.settings().put("raft-actors.node.cluster-id", id);
        joiner.start();
        cluster.world.runUntil(
            () -> cluster.site.serving().contains(joiner), Duration.ofMinutes(1));
        assertThat(cluster.site.serving()).contains(joiner);
      }
    }
  }

  private static Machine join(SteeredCluster cluster, String expected) {
    Machine joiner = cluster.site.addMachine();
    joiner.settings().put("raft-actors.node.join", true);
    joiner.settings().put("raft-actors.node.cluster-id", expected);
    joiner.settings().put("raft-actors.node.initial-nodes", List.of(cluster.node(1).rosterEntry()));
    joiner.start();
    return joiner;
  }
}
