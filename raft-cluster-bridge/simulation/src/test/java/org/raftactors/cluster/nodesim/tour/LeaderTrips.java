package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;

/** The excursions that check when leader balancing acts, and when it does not. */
record LeaderTrips(Trip trip) {

  private Trip balancing(String name, Object value) {
    return trip.set("leader-balancing." + name, value);
  }

  private List<NodeId> nodes() {
    return trip.visit().nodes().stream().map(each -> each.node().id()).toList();
  }

  private long ledBy(NodeId node) {
    return trip.roles().countLedBy(trip.first(), node);
  }

  private void awaitEvenCounts(int each) {
    trip.await(
        "the leaders are spread", 30, () -> nodes().stream().allMatch(it -> ledBy(it) == each));
  }

  /**
   * Transferred leaderships stay for the cool-down, and then leave in rounds of the allowed size.
   * They stay for good if balancing is off.
   */
  void hold() {
    boolean enabled = trip.variant % 3 != 2;
    balancing("enabled", enabled);
    balancing("stability", "1s");
    balancing("transfers-per-round", 2);
    balancing("cool-down", "6s").prepare(3, 0, 6).start();
    NodeId busiest = trip.visit().oneOf(nodes());
    NodeId other = trip.visit().oneOf(nodes().stream().filter(it -> !it.equals(busiest)).toList());
    trip.partitions().forEach(id -> trip.transfer(id, other));
    long begin = trip.world.now();
    trip.partitions().forEach(id -> trip.transfer(id, busiest));
    trip.keep(
        busiest + " leads all", (enabled ? 6 : 11) - trip.since(begin), () -> ledBy(busiest) == 6);
    if (enabled) {
      trip.await(busiest + " gives a leadership away", 10, () -> ledBy(busiest) < 6);
      trip.keep("only two leaderships have moved", 0.8, () -> ledBy(busiest) >= 4);
      awaitEvenCounts(2);
    }
  }

  /** A node that has come back gets leaderships, but only after it has been stable for a while. */
  void stability() {
    balancing("stability", "3s");
    balancing("cool-down", "3s").prepare(3, 0, 3).start();
    NodeId planner = trip.leaderOf(ClusterMap.SYSTEM);
    NodeId node = trip.visit().oneOf(nodes().stream().filter(it -> !it.equals(planner)).toList());
    Machine machine = trip.roles().machineOf(node);
    machine.stop();
    trip.world.runFor(Duration.ofSeconds(9));
    machine.start();
    long begin = trip.world.now();
    trip.start();
    trip.keep(node + " leads nothing", 3 - trip.since(begin), () -> ledBy(node) == 0);
    awaitEvenCounts(1);
  }

  /** Two busy partitions on one node are parted, although the numbers of leaders are even. */
  void load() {
    balancing("stability", "500ms");
    balancing("cool-down", "3s").prepare(3, 0, 4).start();
    List<PartitionId> ids = trip.partitions();
    List<NodeId> nodes = new ArrayList<>(nodes());
    Collections.rotate(nodes, trip.variant);
    ids.forEach(id -> trip.transfer(id, nodes.get(1)));
    NodeProcess at = trip.roles().machineOf(nodes.get(0)).process();
    trip.world.every(
        Duration.ofMillis(200),
        () -> IntStream.range(0, 32).forEach(i -> trip.propose(at, ids.get(i % 2))));
    trip.transfer(ids.get(3), nodes.get(2));
    trip.transfer(ids.get(0), nodes.get(0));
    trip.transfer(ids.get(1), nodes.get(0));
    trip.await(
        "the two busy partitions have different leaders",
        30,
        () -> !trip.leaderOf(ids.get(0)).equals(trip.leaderOf(ids.get(1))));
  }

  /**
   * A node leads nothing while its disk is much slower than the others, unless that rule is off.
   */
  void slowDisk() {
    boolean matters = trip.variant % 4 != 3;
    balancing("slow-disk-ratio", matters ? "4" : "off");
    balancing("stability", "1s");
    balancing("cool-down", "2s").prepare(3, 0, 3).start();
    awaitEvenCounts(1);
    NodeId node = trip.visit().oneOf(nodes());
    var device = trip.roles().machineOf(node).device();
    PartitionId busy = trip.visit().oneOf(trip.partitions());
    trip.world.every(Duration.ofMillis(700), () -> trip.propose(trip.first(), busy));
    device.syncTime(Duration.ofMillis(60), Duration.ofMillis(100));
    trip.keep(node + " still leads", matters ? 6 : 20, () -> ledBy(node) == 1);
    if (matters) {
      trip.await(node + " gives its leadership away", 30, () -> ledBy(node) == 0);
      device.syncTime(Duration.ofMillis(1), Duration.ofMillis(4));
      trip.keep(node + " leads nothing", 6, () -> ledBy(node) == 0);
      awaitEvenCounts(1);
    }
  }
}
