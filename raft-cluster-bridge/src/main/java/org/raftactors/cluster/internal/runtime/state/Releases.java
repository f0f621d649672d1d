package org.raftactors.cluster.internal.runtime.state;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.raftactors.RejectCause;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.internal.support.format.Feature;

/**
 * The releases of the nodes, by their last hellos. The map alone cannot tell: a node of the first
 * release never writes to it, and nobody does while most nodes run that release. Nothing of it is
 * durable. Written by the node's actor, read by any thread.
 *
 * <p>Besides refusing what an old node cannot do, a cluster of mixed releases works less well in
 * these ways:
 *
 * <ul>
 *   <li>A node of 0.3.0 neither is nor uses a relay, and it neither gives nor gets leaderships
 *       because of the network.
 *   <li>Requests from and to a node of 0.2.0 cannot name the cluster, so upgraded nodes send none
 *       to such a node that they have not heard for 3 s. An explanation cannot tell if that node
 *       belongs to another cluster. The causes of its rejections can be as vague as {@code
 *       unavailable} or {@code too-large}.
 *   <li>A node of 0.2.0 has no memory budget for request ids, tickets, timers and sessions, and
 *       ignores the budgets of its followers. It does not report the free space of a separate
 *       snapshot directory. After a power cut, a partition that it leads may wait for a missing
 *       voter.
 *   <li>A node of 0.2.0 does not measure its disk. While it leads the system partition, no leader
 *       moves because of a zone or a disk, and upgraded nodes with a preferred zone or a slow disk
 *       take no part in balancing. If there are two Pekko clusters, such nodes all exit together
 *       when partition 1 has its leader in the other Pekko cluster.
 *   <li>A node of 0.1.0 reports only the roles and indexes of its replicas, keeps its partitions
 *       awake, and does not count towards a leader's lease. It ignores a log token, so the client
 *       rejects an older answer with the cause {@code token-unsupported}. Leader balancing leaves
 *       such nodes out, and stops while they are the majority, because the system partition then
 *       has no leader.
 * </ul>
 *
 * <p>A node of 0.1.0 is served instead of being refused, because a refusal could not keep it out.
 * It starts its replicas before it hears any other node, and their requests for votes and their
 * appends look like those of 0.2.0. So it could lead partitions while the other nodes ignore it.
 */
public final class Releases {

  /** Rounds in which a node that is heard may write its level, and with it its zone, by itself. */
  private static final int OWN_ROUNDS = 3;

  /** The level of each node by its last hello. */
  private final Map<NodeId, Integer> heard = new ConcurrentHashMap<>();

  /** The rounds for which each node has been heard without writing its level into the map. */
  private final Map<NodeId, Integer> roundsWithoutLevel = new ConcurrentHashMap<>();

  /** The levels above 0 that were known before this process started. */
  private final Map<String, Integer> upgradedEarlier = new ConcurrentHashMap<>();

  private final LevelGate gate;

  Releases(NodeId self, LongSupplier nanos) {
    this.gate = new LevelGate(this, nanos);
    heard.put(self, Feature.NEWEST_LEVEL);
  }

  /** Notes a hello. */
  public void heard(NodeId node, NodeCommand.Hello hello) {
    heard.put(node, levelOf(hello));
  }

  /** Returns the sender's level. Hellos of the first release have no news of stores. */
  public static int levelOf(NodeCommand.Hello hello) {
    return hello.stores().isEmpty() ? 0 : Math.max(hello.level(), Feature.MEMBER_CHANGES.level());
  }

  /** Notes the levels that earlier processes of this node have heard. */
  public void wereHeard(Map<String, Integer> levels) {
    upgradedEarlier.putAll(levels);
  }

  /** Notes nodes that were known to run a release after 0.1.0 before this process started. */
  public void wereUpgraded(Collection<String> nodes) {
    nodes.forEach(node -> upgradedEarlier.putIfAbsent(node, Feature.MEMBER_CHANGES.level()));
  }

  /**
   * Tells why a node cannot leave whose release is unknown. Its leave would raise the format level
   * for good, although the node may run 0.1.0 and the leave can be cancelled.
   */
  public Optional<String> objectionToLeave(ClusterMap map, NodeId id) {
    boolean isUnknown =
        !map.allows(Feature.MEMBER_CHANGES)
            && !upgradedEarlier.containsKey(id.value())
            && withoutLevel(map).anyMatch(node -> node.id().equals(id) && level(node) == 0);
    return isUnknown
        ? Optional.of(
            "node %s is not heard and may run release 0.1.0, which cannot read the format level that a leave needs: start it with this release, or replace it with raft-actors.node.replaces if it is gone for good"
                .formatted(id))
        : Optional.empty();
  }

  /** Tells whether a node ran the first release when it was heard last. */
  public boolean isFirstRelease(NodeId node) {
    return heard.getOrDefault(node, -1) == 0;
  }

  /** The newest formats that a node reads. */
  public int level(MappedNode node) {
    return heard.getOrDefault(node.id(), node.level());
  }

  /**
   * The same, but what an earlier process has heard counts if nothing else is known.
   *
   * @param assumed the level that the map gives to a node which has never written its own
   */
  int lastKnownLevel(MappedNode node, int assumed) {
    return node.level() > assumed || wasHeard(node.id())
        ? level(node)
        : Math.max(node.level(), upgradedEarlier.getOrDefault(node.id().value(), 0));
  }

  /** Tells whether a node is known to run a release that has a feature. */
  public boolean reads(MappedNode node, Feature feature) {
    return feature.isIn(level(node));
  }

  /** Tells whether a node has said hello since this one started. */
  public boolean wasHeard(NodeId node) {
    return heard.containsKey(node);
  }

  /** Notes a round in which each node could have written its level, as this node has done. */
  public void roundHasPassed(ClusterMap map) {
    List<NodeId> late =
        withoutLevel(map).filter(node -> level(node) > 0).map(MappedNode::id).toList();
    roundsWithoutLevel.keySet().retainAll(late);
    late.forEach(node -> roundsWithoutLevel.merge(node, 1, Integer::sum));
  }

  /**
   * Returns the command that writes the level of a silent node into the map. A node writes its own
   * level, but it may have stopped before it could; no other node could join then. A node also
   * counts as silent if it is heard but fails to write its level, as with a broken disk.
   *
   * <p>A leaving node that was heard only before this process started gets the level that its leave
   * needs, unless it ran release 0.1.0 then.
   */
  public Optional<SystemCommand> introductionOfSilent(ClusterMap map, Predicate<NodeId> isPresent) {
    return withoutLevel(map)
        .filter(node -> level(node) > 0 || holdsUpItsOwnLeave(map, node))
        .filter(node -> !willWriteItsLevel(node.id(), isPresent))
        .findFirst()
        .map(
            node ->
                node.at(
                    node.host(),
                    node.port(),
                    Math.max(level(node), Feature.MEMBER_CHANGES.level())))
        .map(node -> new SystemCommand.PutNode(map.version(), node));
  }

  /** While the leave waits for other nodes, too, {@code stay} must find the level as it was. */
  private boolean holdsUpItsOwnLeave(ClusterMap map, MappedNode node) {
    return node.standing() == NodeStanding.LEAVING
        && !wasHeard(node.id())
        && upgradedEarlier.containsKey(node.id().value())
        && withoutLevel(map).count() == 1;
  }

  private boolean willWriteItsLevel(NodeId node, Predicate<NodeId> isPresent) {
    return isPresent.test(node) && roundsWithoutLevel.getOrDefault(node, 0) <= OWN_ROUNDS;
  }

  /**
   * Names the nodes whose levels the map lacks, for a node that cannot join because of them.
   *
   * @return empty if there are none, or if one of them is known to run release 0.1.0
   */
  public Optional<String> missingLevels(ClusterMap map) {
    List<NodeId> missing = withoutLevel(map).map(MappedNode::id).toList();
    if (missing.isEmpty() || missing.stream().anyMatch(this::isFirstRelease)) {
      return Optional.empty();
    }
    List<NodeId> unheard = missing.stream().filter(node -> !wasHeard(node)).toList();
    return Optional.of(
        unheard.isEmpty()
            ? "the releases of nodes %s have yet to be written into the cluster's map"
                .formatted(missing)
            : "the releases of nodes %s are not known, because these nodes are not heard: start them, or replace them with raft-actors.node.replaces if they are gone for good"
                .formatted(unheard));
  }

  private static Stream<MappedNode> withoutLevel(ClusterMap map) {
    return map.nodes().stream()
        .filter(node -> node.standing() != NodeStanding.GONE && node.level() == 0);
  }

  /** Returns a node that may be unable to take a request in parts, as release 0.1.0 is. */
  Optional<MappedNode> withoutParts(ClusterMap map) {
    return map.level() > 0
        ? Optional.empty()
        : map.nodes().stream()
            .filter(node -> node.standing() != NodeStanding.GONE && lastKnownLevel(node, 0) == 0)
            .findFirst();
  }

  /** Returns the cause for which requests in parts are rejected because of such a node. */
  RejectCause refusalOfParts(MappedNode node) {
    return isFirstRelease(node.id())
        ? RejectCause.TOO_LARGE_FOR_OLDER_RELEASE
        : RejectCause.LEVEL_NOT_RAISED;
  }

  /** The gate that exactly-once entries pass once all releases know them. */
  public LevelGate gate() {
    return gate;
  }

  /** The nodes that keep the cluster at level 0; none once it has a higher one. */
  public List<NodeId> toUpgrade(ClusterMap map) {
    return map.level() > 0
        ? List.of()
        : map.nodes().stream()
            .filter(node -> node.standing() != NodeStanding.GONE)
            .map(MappedNode::id)
            .filter(this::isFirstRelease)
            .toList();
  }
}
