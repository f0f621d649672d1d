package org.raftactors.cluster.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.WrongGeneration;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;

/**
 * Decides when the {@link MapCourier} fetches the map, and from whom. Clients tell of refusals on
 * any thread; all else belongs to the node's actor. Nothing is durable.
 */
public final class MapLag {

  /** Intervals for which a node waits for its own replica while nobody is refused. */
  static final int PATIENCE = 16;

  private final AtomicReference<@Nullable WrongGeneration> refusal = new AtomicReference<>();
  private long heardVersion;
  private @Nullable NodeId heardFrom;
  private long ownVersion;
  private int stalled;
  private int turn;

  MapLag() {}

  /** Notes that a replica has refused a request for its generation. */
  public void refused(WrongGeneration answer) {
    if (!answer.isBehind()) {
      refusal.set(answer);
    }
  }

  /** Notes the version in a hello. */
  void heard(NodeId node, long version) {
    if (version >= heardVersion) {
      heardVersion = version;
      heardFrom = node;
    }
  }

  /**
   * Ends an interval.
   *
   * @param map the one that this node goes by
   * @param answers true of the other nodes that can be asked
   * @return the node to fetch the map from, if it is time to
   */
  Optional<MappedNode> tick(ClusterMap map, Predicate<MappedNode> answers) {
    stalled = heardVersion > map.version() && ownVersion == map.version() ? stalled + 1 : 0;
    ownVersion = map.version();
    List<NodeId> informed = new ArrayList<>(holdersAhead(map, refusal.getAndSet(null)));
    if (heardFrom != null && stalled >= PATIENCE) {
      informed.add(heardFrom);
    }
    List<MappedNode> candidates =
        map.nodes().stream().filter(node -> informed.contains(node.id())).filter(answers).toList();
    return candidates.isEmpty()
        ? Optional.empty()
        : Optional.of(candidates.get(Math.floorMod(turn++, candidates.size())));
  }

  /** The nodes of a partition that is in a later generation than the map has. */
  private static List<NodeId> holdersAhead(ClusterMap map, @Nullable WrongGeneration answer) {
    MappedPartition known = answer == null ? null : map.partition(answer.partition());
    return answer == null || known == null || known.generation() >= answer.generation()
        ? List.of()
        : known.replicas().stream().map(MappedReplica::node).toList();
  }
}
