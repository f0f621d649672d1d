package org.raftactors.cluster.node;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.runtime.state.LevelRaise;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.Hello;

/**
 * Keeps a node's replicas from starting while another node may be unable to read what they write.
 * Replicas write {@link LevelRaise#LEVEL} without asking, even while the map has a lower level.
 *
 * <p>They may start if the cluster is known to have that level. Otherwise, the node must hear that
 * all members run this release, because silence does not tell a stopped node from one that runs an
 * older release behind a cut. A member that is being replaced does not count. Once any node has run
 * its replicas with this release, the cluster is <i>upgraded</i>. That node stores the fact in its
 * notes and tells it in its hellos, so that no node waits for all members a second time.
 *
 * <p>Until then, the hello of an older node makes this node refuse. Its replicas have not run, so
 * the earlier release still opens its data. An upgraded cluster has no such way back, and therefore
 * ignores the older node instead. Release 0.7.0 passes as 0.8.0, because it has the same hellos and
 * reads the same formats.
 *
 * <p>Part of the node's actor. Nothing here is durable.
 */
final class UpgradeCheck {

  private static final String STEPS =
      "This node has not started its replicas, and its data still opens with the release that wrote"
          + " it. Either stop all nodes, and then start them all with this release. Or upgrade"
          + " all nodes to 0.8.0, run `raft-admin raise-level 8`, and then upgrade node by node";

  private final NodeId self;

  /** The nodes that run this release, each with the version of the newest map that it knows of. */
  private final Map<String, Long> current = new HashMap<>();

  private final Set<String> replaced = new HashSet<>();
  private boolean upgraded;

  UpgradeCheck(NodeId self) {
    this.self = self;
  }

  /** Notes that some node has run its replicas with this release. */
  void markUpgraded() {
    upgraded = true;
  }

  /** Notes that a new node asks to take the place of a member, which is thus gone for good. */
  void replaces(String member) {
    replaced.add(member);
  }

  /** Notes the release of a member. */
  void heard(Hello hello) {
    Optional<Boolean> said = hello.stores().flatMap(StoreNews::upgraded);
    upgraded |= said.orElse(false);
    if (said.isPresent()) {
      current.put(hello.greeting().from(), hello.map().orElse(0L));
    } else {
      current.remove(hello.greeting().from());
    }
  }

  /** Returns the reason why this node cannot run beside the sender of a hello. */
  Optional<String> refusal(Hello hello, Optional<Whereabouts> known) {
    String from = hello.greeting().from();
    if (upgraded || current.containsKey(from)) {
      return Optional.empty();
    } else if (hello.level() < LevelRaise.LEVEL) {
      return Optional.of(
          "node %s runs a release before 0.8.0, which cannot run beside this release. %s"
              .formatted(from, STEPS));
    }
    // The level may have risen while this node was down. It then asks the sender for the news.
    boolean mayHaveRisen = hello.map().orElse(0L) > versionOf(known);
    return hasLevel(known) || mayHaveRisen
        ? Optional.empty()
        : Optional.of(
            "node %s runs an earlier release, which can run beside this release only at format level %s, but the cluster has level %s. %s"
                .formatted(from, LevelRaise.LEVEL, known.map(Whereabouts::level).orElse(0), STEPS));
  }

  /** Returns the reason why the sender of a hello is not listened to. */
  Optional<String> objection(Hello hello) {
    return hello.level() < LevelRaise.LEVEL
        ? Optional.of(
            "node %s runs a release before 0.8.0, which cannot read what its cluster writes: it is not listened to until it is started with the release of the other nodes"
                .formatted(hello.greeting().from()))
        : Optional.empty();
  }

  /** Returns the reason why the replicas must not start yet, or nothing if they may. */
  Optional<String> waitsFor(ClusterMap map, Optional<Whereabouts> known) {
    if (upgraded || hasLevel(known)) {
      return Optional.empty();
    }
    List<NodeId> members = members(map);
    List<NodeId> unheard = members.stream().filter(id -> !current.containsKey(id.value())).toList();
    if (!unheard.isEmpty()) {
      return Optional.of(
          "its cluster is not known to have format level %s, so no replica starts until all nodes run this release. It waits for %s: start them with this release. If one is gone for good, start a new node with raft-actors.node.replaces"
              .formatted(LevelRaise.LEVEL, unheard));
    }
    // A newer map may have members that this node does not know.
    return members.stream()
        .filter(id -> current.getOrDefault(id.value(), 0L) > versionOf(known))
        .findFirst()
        .map(
            id ->
                "node %s has a newer map of the cluster, and has yet to hear that all nodes run this release"
                    .formatted(id));
  }

  private List<NodeId> members(ClusterMap map) {
    Set<String> gone = new HashSet<>(replaced);
    map.nodes().forEach(node -> node.replaces().map(NodeId::value).ifPresent(gone::add));
    return map.nodes().stream()
        .filter(node -> node.standing() != NodeStanding.GONE)
        .map(MappedNode::id)
        .filter(id -> !id.equals(self) && !gone.contains(id.value()))
        .toList();
  }

  private static boolean hasLevel(Optional<Whereabouts> known) {
    return known.filter(it -> it.level() >= LevelRaise.LEVEL).isPresent();
  }

  private static long versionOf(Optional<Whereabouts> known) {
    return known.map(Whereabouts::version).orElse(0L);
  }
}
