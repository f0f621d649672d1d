package org.raftactors.cluster.simulation;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.node.NodeParts;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.SystemCommand;
import org.raftactors.cluster.system.Whereabouts;
import org.raftactors.core.membership.ReplicaId;

/**
 * One run of a node, in place of its actor: hellos, admissions, and the map that its own replica of
 * the system partition has applied. Each run begins with the initial map and the whereabouts on its
 * disk. While it is paused, all that comes waits in order.
 */
final class NodeProcess {

  /** Intervals for which a node lacks the newest map before it asks where the others are. */
  private static final int ASK_EVERY = 8;

  final Cluster cluster;
  final Host host;
  final HostedReplicas replicas;
  final StagedSources staging;
  private final PlanController plans;
  private final NodeParts parts;
  private final Controller controller;
  private final Queue<Runnable> mailbox = new ArrayDeque<>();
  private boolean paused;
  private boolean killed;
  private long newestVersion;
  private @Nullable Host newestAt;
  private long behind;

  NodeProcess(Cluster cluster, Host host) {
    this.cluster = cluster;
    this.host = host;
    parts = new NodeParts(host.id());
    replicas = new HostedReplicas(this);
    staging = new StagedSources(this);
    plans = new PlanController(this);
    controller = new Controller(this, parts.sight(cluster.repairAfter));
  }

  void begin() {
    host.whereabouts().ifPresent(parts::follow);
    if (host.isMember()) {
      launch();
    }
    later(cluster.time.upTo(NodeParts.INTERVAL), this::tick);
  }

  private void launch() {
    parts.follow(cluster.initial);
    replicas.follow();
  }

  ClusterMap map() {
    return parts.map();
  }

  void kill() {
    killed = true;
    replicas.kill();
  }

  void pause(long duration) {
    cluster.time.note(host.id() + " pauses for " + duration);
    paused = true;
    cluster.time.after(
        duration,
        () -> {
          paused = false;
          while (!paused && !mailbox.isEmpty()) {
            run(mailbox.remove());
          }
        });
  }

  void run(Runnable step) {
    if (paused) {
      mailbox.add(step);
    } else if (!killed) {
      step.run();
    }
  }

  void later(long delay, Runnable step) {
    cluster.time.after(delay, () -> run(step));
  }

  void tell(Host to, Consumer<NodeProcess> message) {
    cluster.network.send(host, to, message);
  }

  void tell(Host to, PartitionId partition, ReplicaId replica, Consumer<Shell> message) {
    tell(
        to,
        other ->
            other
                .replicas
                .of(partition)
                .filter(shell -> shell.id.equals(replica))
                .ifPresent(message));
  }

  /** Proposes a command to the leader of the system partition, if this node knows one. */
  void propose(SystemCommand command) {
    replicas
        .of(ClusterMap.SYSTEM)
        .flatMap(own -> own.describe().leader())
        .map(map().system()::replica)
        .ifPresent(
            leader ->
                tell(
                    cluster.host(leader.node()),
                    ClusterMap.SYSTEM,
                    leader.id(),
                    shell -> shell.propose(command)));
  }

  /** Takes a map from this node's replica of the system partition. */
  void applied(ClusterMap map) {
    cluster.checks.applied(map);
    parts.follow(map);
    later(cluster.time.upTo(20), this::mapChanged);
  }

  private void mapChanged() {
    replicas.follow();
    replicas.all().forEach(shell -> shell.snapshots.advance());
    Whereabouts newest = Whereabouts.of(map());
    later(cluster.diskDelay(), () -> host.keep(newest));
    if (isGone(host)) {
      host.retire("has left");
    }
  }

  private boolean isGone(Host other) {
    MappedNode known = map().node(other.id());
    return known != null && known.standing() == NodeStanding.GONE;
  }

  private void tick() {
    later(NodeParts.INTERVAL, this::tick);
    parts.tick();
    if (!host.isMember()) {
      tell(cluster.time.oneOf(cluster.hosts()), contact -> contact.asked(host));
      return;
    }
    greet();
    ClusterMap map = map();
    if (map.version() == 0) {
      replicas
          .of(ClusterMap.SYSTEM)
          .filter(Shell::leads)
          .ifPresent(
              system ->
                  system.propose(new SystemCommand.Found(map.initialPartitions(), map.nodes())));
    } else {
      controller.tick();
      plans.tick();
    }
    staging.tick();
    behind = newestVersion > map.version() ? behind + 1 : 0;
    if (newestAt != null && behind > 0 && behind % ASK_EVERY == 0) {
      tell(newestAt, informant -> informant.asked(host));
    }
  }

  private void greet() {
    List<Long> damaged = replicas.damaged();
    long version = map().version();
    parts.heard(host.id(), damaged);
    for (MappedNode other : map().nodes()) {
      if (other.standing() != NodeStanding.GONE && !other.id().equals(host.id())) {
        tell(cluster.host(other.id()), receiver -> receiver.greeted(host, version, damaged));
      }
    }
  }

  private void greeted(Host sender, long version, List<Long> damaged) {
    if (isGone(sender)) {
      tell(sender, gone -> sender.retire("has left"));
      return;
    }
    if (map().node(sender.id()) != null) {
      parts.heard(sender.id(), damaged);
    }
    if (version > 0 && version >= newestVersion) {
      newestVersion = version;
      newestAt = sender;
    }
  }

  /** Answers a node that wants to join, or has lost track. */
  private void asked(Host sender) {
    ClusterMap map = map();
    MappedNode known = map.node(sender.id());
    if (map.version() < 1) {
      return;
    }
    if (known == null) {
      NodeParts.admission(map, sender.identity).ifPresent(this::propose);
    } else if (isGone(sender)) {
      tell(sender, gone -> sender.retire("has left"));
    } else if (known.standing() != NodeStanding.JOINING
        || map.system().replicaOn(known.id()) != null) {
      tell(sender, asker -> asker.answered(Whereabouts.of(map)));
    }
  }

  private void answered(Whereabouts whereabouts) {
    host.keep(whereabouts);
    parts.follow(whereabouts);
    launch();
  }
}
