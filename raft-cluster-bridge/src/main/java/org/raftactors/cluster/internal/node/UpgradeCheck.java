package org.raftactors.cluster.internal.node;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.Hello;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.JoinAnswer;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.JoinRequest;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.Upgrading;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.internal.support.format.FormatLevel;

/**
 * Decides whether a node may open data whose cluster is not known to have {@link FormatLevel#BASE}.
 * Replicas write that level without asking, so every other node must be able to read it.
 *
 * <p>The node must hear that all members run this release, because silence does not tell a stopped
 * node from one that runs an earlier release behind a cut. A member that is being replaced does not
 * count. One member that has passed this check is enough, too. An earlier release makes the node
 * refuse, unless that member shows that the level has risen while this node was down.
 *
 * <p>It belongs to the {@link UpgradeWait}, and nothing here is durable.
 */
final class UpgradeCheck {

  private static final String STEPS =
      "No file was changed, so the release that wrote the data still opens it. Either stop all"
          + " nodes, and then start them all with this release. Or upgrade all nodes to 0.8.0, run"
          + " `raft-admin raise-level 8`, and then upgrade node by node";

  private final NodeId self;
  private final NodeRecord cluster;
  private final Optional<Whereabouts> known;

  /** The nodes that run this release, each with the version of the map in its notes. */
  private final Map<String, Long> upgraded = new HashMap<>();

  private final Set<String> replaced = new HashSet<>();
  private boolean isVouchedFor;
  private Optional<String> refusal = Optional.empty();

  /**
   * Makes the check of a stopped node.
   *
   * @param known the members and the level by the node's notes
   */
  UpgradeCheck(NodeId self, NodeRecord cluster, Optional<Whereabouts> known) {
    this.self = self;
    this.cluster = cluster;
    this.known = known;
    this.isVouchedFor = level() >= FormatLevel.BASE;
    for (MappedNode node : known.map(Whereabouts::nodes).orElse(List.of())) {
      node.replaces().ifPresent(other -> replaced.add(other.value()));
    }
  }

  NodeRecord cluster() {
    return cluster;
  }

  Optional<Whereabouts> known() {
    return known;
  }

  /** Returns what this node tells the others. */
  Upgrading statement(String address) {
    return new Upgrading(cluster.clusterId(), self.value(), address, version(), hasPassed());
  }

  /** Tells whether a statement comes from a node of this cluster that was not heard before. */
  boolean isNews(Upgrading other) {
    return other.cluster().equals(cluster.clusterId()) && !upgraded.containsKey(other.from());
  }

  /** Takes in the statement of a node that runs this release. */
  void heard(Upgrading other) {
    if (other.cluster().equals(cluster.clusterId())) {
      upgraded.put(other.from(), other.map());
      isVouchedFor |= other.passed();
    }
  }

  /** Takes in a hello. Returns true if its sender is to be asked for the cluster's level. */
  boolean heard(Hello hello) {
    String from = hello.greeting().from();
    boolean isOfThisCluster = hello.greeting().record().equals(Optional.of(cluster));
    if (!hello.to().equals(self.value())) {
      return false;
    } else if (hello.raisesLevel()) {
      // A founder that has no record yet cannot vouch for the others, but it needs this node.
      if (hello.greeting().store().equals(cluster.stores().get(from))) {
        upgraded.putIfAbsent(from, 0L);
      }
      return false;
    } else if (!isOfThisCluster || hasLeft(from)) {
      return false;
    } else if (hello.level() < FormatLevel.BASE) {
      refuse("node %s runs a release before 0.8.0".formatted(from));
    } else if (hello.map().filter(map -> map <= version()).isPresent()) {
      refuseBeside(from, level());
    }
    return refusal.isEmpty();
  }

  /** Takes in the answer of a node of the last release. */
  void heard(JoinAnswer answer) {
    if (answer.to().equals(self.value()) && answer.cluster().equals(Optional.of(cluster))) {
      Optional<Integer> level = answer.whereabouts().map(Whereabouts::level);
      isVouchedFor |= answer.left() || level.orElse(0) >= FormatLevel.BASE;
      level.ifPresent(it -> refuseBeside(answer.from(), it));
    }
  }

  /**
   * Takes in the request of a new node, which may take the place of a member that is lost. A member
   * that still asks to join has no replica, so it does not count either.
   */
  void heard(JoinRequest request) {
    boolean isForThisCluster =
        ClusterKind.from(request.kind()).accepts(cluster.clusterId())
            && request
                .expected()
                .map(id -> id.equals(JoinRequest.UNCHOSEN) || cluster.lineage().contains(id))
                .orElse(true);
    if (isForThisCluster && members().contains(request.replaces())) {
      replaced.add(request.replaces());
    }
    boolean isAdmitted =
        known.map(Whereabouts::nodes).orElse(List.of()).stream()
            .anyMatch(
                it -> it.id().value().equals(request.node()) && it.store().equals(request.store()));
    if (isAdmitted && request.cluster().isEmpty()) {
      upgraded.putIfAbsent(request.node(), 0L);
    }
  }

  private void refuseBeside(String node, int level) {
    refuse(
        "node %s runs an earlier release, which can run beside this release only at format level %s, and that node knows only level %s"
            .formatted(node, FormatLevel.BASE, level));
  }

  private void refuse(String cause) {
    if (!hasPassed()) {
      refusal = Optional.of(cause + ". " + STEPS);
    }
  }

  /** Returns the reason why this node must not start. */
  Optional<String> refusal() {
    return refusal;
  }

  /** Tells whether this node may open its store. */
  boolean hasPassed() {
    return refusal.isEmpty() && waitsFor().isEmpty();
  }

  /** Returns the reason for waiting, or an empty text. */
  String waitsFor() {
    List<String> unheard = members().stream().filter(id -> !upgraded.containsKey(id)).toList();
    if (isVouchedFor) {
      return "";
    } else if (!unheard.isEmpty()) {
      return "its cluster is not known to have format level %s, so it opens its data only when all nodes run this release. It waits for %s: start them with this release. If one is gone for good, start a new node with raft-actors.node.replaces"
          .formatted(FormatLevel.BASE, unheard);
    }
    // A newer map may have members that this node does not know.
    return members().stream()
        .filter(id -> upgraded.getOrDefault(id, 0L) > version())
        .findFirst()
        .map("node %s has a newer map of the cluster, and still waits for other nodes"::formatted)
        .orElse("");
  }

  private List<String> members() {
    List<String> all =
        known
            .map(it -> it.nodes().stream().map(node -> node.id().value()).toList())
            .orElseGet(() -> List.copyOf(cluster.stores().keySet()));
    return all.stream()
        .filter(id -> !id.equals(self.value()) && !replaced.contains(id) && !hasLeft(id))
        .toList();
  }

  private boolean hasLeft(String id) {
    return known.map(Whereabouts::nodes).orElse(List.of()).stream()
        .anyMatch(node -> node.id().value().equals(id) && node.standing() == NodeStanding.GONE);
  }

  private long version() {
    return known.map(Whereabouts::version).orElse(0L);
  }

  private int level() {
    return known.map(Whereabouts::level).orElse(0);
  }
}
