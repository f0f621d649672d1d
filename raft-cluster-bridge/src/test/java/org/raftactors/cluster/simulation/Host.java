package org.raftactors.cluster.simulation;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.rollback.StoredReplica;
import org.raftactors.cluster.storage.StagedCopy;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.Whereabouts;

/**
 * The machine of one node. Its journals, files and whereabouts outlive the processes that run on
 * it.
 */
final class Host {

  final MappedNode identity;
  final NavigableMap<StoredReplica, Journal> journals = new TreeMap<>();
  final Map<StagedCopy, Machine.Snapshot> staged = new LinkedHashMap<>();
  private final Cluster cluster;
  private Optional<Whereabouts> whereabouts = Optional.empty();
  private Optional<NodeProcess> process = Optional.empty();
  private boolean retired;

  Host(Cluster cluster, MappedNode identity) {
    this.cluster = cluster;
    this.identity = identity;
  }

  NodeId id() {
    return identity.id();
  }

  Optional<NodeProcess> process() {
    return process;
  }

  Optional<Whereabouts> whereabouts() {
    return whereabouts;
  }

  void keep(Whereabouts newest) {
    if (newest.version() > whereabouts.map(Whereabouts::version).orElse(0L)) {
      whereabouts = Optional.of(newest);
    }
  }

  /** Tells whether the node is an initial one, or was taken in. */
  boolean isMember() {
    return identity.standing() == NodeStanding.UP || whereabouts.isPresent();
  }

  boolean isRetired() {
    return retired;
  }

  void deliver(Consumer<NodeProcess> message) {
    process.ifPresent(running -> running.run(() -> message.accept(running)));
  }

  void start() {
    if (process.isEmpty() && !retired) {
      cluster.time.note(id() + " starts");
      NodeProcess started = new NodeProcess(cluster, this);
      process = Optional.of(started);
      started.begin();
    }
  }

  void crash(long downtime) {
    kill("crashes");
    cluster.time.after(downtime, this::start);
  }

  /** Stops the node for ever. */
  void retire(String reason) {
    kill(reason);
    retired = true;
  }

  private void kill(String reason) {
    cluster.time.note(id() + " " + reason);
    process.ifPresent(NodeProcess::kill);
    if (cluster.losesFiles) {
      staged.clear();
    }
    process = Optional.empty();
  }
}
