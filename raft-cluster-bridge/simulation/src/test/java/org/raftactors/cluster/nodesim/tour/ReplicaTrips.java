package org.raftactors.cluster.nodesim.tour;

import java.time.Instant;
import org.raftactors.Token;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.internal.support.monitoring.Monitor;

/** The excursions that check when replicas start, and when they take snapshots. */
record ReplicaTrips(Trip trip) {

  private long deferredOn(NodeProcess at) {
    return Monitor.get(at.system()).replicas().stream()
        .filter(it -> it.status().deferred())
        .count();
  }

  private long deferredReplicas() {
    return trip.visit().nodes().stream().mapToLong(this::deferredOn).sum();
  }

  /** In a large cluster, a replica starts for a request or a timer, or else in the background. */
  void deferred() {
    boolean isLarge = trip.variant % 4 != 2;
    trip.set("node.eager-partitions", isLarge ? 4 : 12).set("node.background-starts-per-second", 1);
    trip.prepare(3, 0, 12).start();
    if (!isLarge) {
      trip.demand(deferredReplicas() == 0, "a small cluster defers replicas");
      return;
    }
    trip.demand(deferredReplicas() >= 9, "only " + deferredReplicas() + " replicas are deferred");
    NodeProcess at = trip.first();
    String key = trip.keyOf(trip.partitions().get(11));
    trip.write(key, 0);
    trip.demand(deferredReplicas() > 0, "a request has waited for the background starts");
    trip.await("all replicas have started", 30, () -> deferredReplicas() == 0);
    Instant due = at.process().now().plusSeconds(2);
    trip.roles()
        .writes()
        .committed(at, () -> at.client().setTimer(key, "timer", due, key + " due"));
    trip.machines().forEach(Machine::kill);
    trip.start();
    trip.await("a timer fires without a request", 30, () -> trip.valueOf(key).endsWith(" due "));
  }

  /** A snapshot is due by time, and by bytes once these are in proportion to the last snapshot. */
  void snapshots() {
    trip.set("partition.snapshot-after-time", "8s").set("partition.snapshot-after-bytes", "4 KiB");
    trip.prepare(trip.variant % 2 == 0 ? 1 : 3, 0, 1).start();
    Token small = trip.write("k1", 0);
    trip.keep("no snapshot is due by time", 8 - trip.since(0), () -> snapshotsWith(small) == 0);
    awaitSnapshots("time", small, 10);
    Token later = trip.write("k1", 2 << 10);
    trip.keep("the time begins anew", 6, () -> snapshotsWith(later) == 0);
    awaitSnapshots("time again", later, 4);
    awaitSnapshots("bytes", trip.write("k2", 16 << 10), 3);
    Token little = trip.write("k3", 6 << 10);
    trip.keep("a large state waits for its growth", 2, () -> snapshotsWith(little) == 0);
    awaitSnapshots("growth", trip.write("k4", 48 << 10), 3);
  }

  private void awaitSnapshots(String cause, Token write, int seconds) {
    int replicas = trip.machines().size();
    trip.await(
        "all replicas take a snapshot for " + cause,
        seconds,
        () -> snapshotsWith(write) == replicas);
  }

  private long snapshotsWith(Token write) {
    return trip.roles().statusesOf(write.partition()).stream()
        .filter(each -> each.snapshots().newestIndex() >= write.index())
        .count();
  }
}
