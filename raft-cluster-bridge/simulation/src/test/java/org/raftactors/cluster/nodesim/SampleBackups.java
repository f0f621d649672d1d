package org.raftactors.cluster.nodesim;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Backups of a simulated cluster that began with one node and one partition. */
final class SampleBackups {

  /** A node takes this backup over by writing snapshots. */
  static final byte[] PLAIN = backup(false, Map.of());

  /** A node takes this backup over by writing snapshots and journals. */
  static final byte[] AFTER_A_SPLIT = backup(true, Map.of());

  private SampleBackups() {}

  /** Makes a backup of a cluster with some settings. */
  static byte[] backup(boolean splits, Map<String, Object> settings) {
    try (World world = new World(1)) {
      Site site = siteOf(world, 1, settings);
      Machine only = site.machines().get(0);
      only.start();
      world.runUntil(() -> site.serving().equals(List.of(only)), Duration.ofSeconds(30));
      if (splits) {
        var unused = Calls.send(only, "split", cluster -> cluster.partitions().splitAt("k1"));
      }
      world.runFor(Duration.ofSeconds(10));
      BackupAction.BACKUP.perform(new Occasion(site, only, world.random("backup"), end -> {}));
      world.runFor(Duration.ofSeconds(5));
      return site.part(Clusters.class).clients().finishedBackups().get(0).bytes();
    }
  }

  /** Returns a site whose nodes have never been started. */
  static Site siteOf(World world, int nodes, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("raft-actors.node.partitions", 1);
    Clusters clusters = new Clusters();
    Site site = new Site(world, new Shape(nodes, 0, 1_000_000, all), clusters::observer);
    clusters.begin(site);
    site.addFounders();
    return site;
  }
}
