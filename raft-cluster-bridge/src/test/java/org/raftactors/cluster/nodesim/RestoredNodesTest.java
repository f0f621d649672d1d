package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.judges.Quorums;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** The first map of a cluster that is restored from a reshaped cluster has no addresses. */
@Tag("long")
class RestoredNodesTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Test
  void nodeThatIsLostBeforeItHasToldItsAddress_canBeReplaced() throws IOException {
    byte[] backup = backupAfterASplit();
    try (World world = new World(1)) {
      Site site = siteOf(world, 3);
      for (Machine machine : site.machines()) {
        Restoring.atOnce(machine, backup);
        machine.start();
      }
      world.runUntil(() -> site.serving().size() == 3, PATIENCE);
      Machine lost = site.machines().get(2);
      lost.retire();
      world.runFor(Duration.ofSeconds(5));

      Quorums.awaitReplacement(site, lost, NodeCall.join(site, lost));

      assertThat(site.serving()).hasSize(3);
      assertThat(Quorums.isMember(site, lost)).isFalse();
    }
  }

  private static byte[] backupAfterASplit() {
    try (World world = new World(1)) {
      Site site = siteOf(world, 1);
      Machine only = site.machines().get(0);
      only.start();
      world.runUntil(() -> site.serving().equals(List.of(only)), PATIENCE);
      var unused = Calls.send(only, "split", cluster -> cluster.partitions().splitAt("k1"));
      world.runFor(Duration.ofSeconds(10));
      BackupAction.BACKUP.perform(new Occasion(site, only, world.random("backup"), end -> {}));
      world.runFor(Duration.ofSeconds(5));
      return site.part(Clusters.class).clients().finishedBackups().get(0).bytes();
    }
  }

  private static Site siteOf(World world, int nodes) {
    Clusters clusters = new Clusters();
    Shape shape = new Shape(nodes, 0, 1_000_000, Map.of("raft-actors.node.partitions", 1));
    Site site = new Site(world, shape, clusters::observer);
    clusters.begin(site);
    site.addFounders();
    return site;
  }
}
