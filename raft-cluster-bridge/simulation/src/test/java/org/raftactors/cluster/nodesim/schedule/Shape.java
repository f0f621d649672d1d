package org.raftactors.cluster.nodesim.schedule;

import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.machine.SecondLedger;

/**
 * The cluster with which a run begins.
 *
 * @param zones the number of zones, or 0 if the nodes name none
 * @param networkNanos the longest time that a message takes without a fault
 * @param settings those that all nodes have
 */
public record Shape(int nodes, int zones, long networkNanos, Map<String, Object> settings) {

  /** The mount point of the disk for snapshots, which a third of the clusters have. */
  static final String SECOND_DISK = "/second";

  private static final int[] NODES = {1, 2, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 6, 7};

  static Shape draw(RandomGenerator random) {
    int nodes = NODES[random.nextInt(NODES.length)];
    Map<String, Object> settings = new TreeMap<>();
    settings.put("raft-actors.node.partitions", random.nextInt(1, 4));
    settings.put("raft-actors.sleep.after", random.nextInt(4) == 0 ? "off" : "2s");
    settings.put("raft-actors.partition.lease-reads", random.nextInt(3) == 0);
    if (random.nextInt(3) > 0) { // Short logs, so that lagging replicas need snapshots.
      settings.put("raft-actors.partition.snapshot-after-entries", random.nextInt(10, 60));
      settings.put("raft-actors.partition.snapshot-growth", 0);
      settings.put("raft-actors.partition.log-kept-entries", 1);
      settings.put("raft-actors.partition.log-kept-bytes", "1 KiB");
      settings.put("raft-actors.partition.log-kept-for-followers-bytes", "1 KiB");
      settings.put("raft-actors.partition.compare-state-every", 20);
    }
    if (random.nextInt(3) == 0) {
      settings.put(Room.SNAPSHOT_SETTING, SECOND_DISK + "/snapshots");
    }
    int zones = nodes >= 3 && random.nextInt(4) == 0 ? 3 : 0;
    long networkNanos = random.nextInt(4) == 0 ? 20_000_000 : 1_000_000;
    if (random.nextInt(3) == 0) {
      settings.put(SecondLedger.SETTING, true);
    }
    return new Shape(nodes, zones, networkNanos, settings);
  }
}
