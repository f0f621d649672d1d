package org.raftactors.cluster.internal.runtime.state;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.WrongGeneration;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;

/**
 * Decides when the {@link MapCourier} fetches the map, and from whom. Clients tell of refusals on
 * any thread; all else belongs to the node's actor. Nothing is durable.
 */
public final class MapLag {

  /** Intervals for which a node waits for its own replica while nobody is refused. */
  static final int PATIENCE = 16;

  private final AtomicReference<@Nullable WrongGeneration> refusal = new AtomicReference<>();
  private final Map<NodeId, Long> heard = new HashMap<>();

  /** A version that another node had, and the intervals for which this one has lacked it. */
  private long awaited;

  private int waited;
  private int turn;

  MapLag() {}

  /** Notes that a replica has refused a request for its generation. */
  public void refused(WrongGeneration answer) {
    if (!answer.isBehind()) {
      refusal.set(answer);
    }
  }

  /** Notes the version in a hello. */
  public void heard(NodeId node, long version) {
    heard.put(node, version);
  }

  /**
   * Ends an interval.
   *
   * @param map the one that this node's clients go by
   * @param answers true of the other nodes that can be asked
   * @return the node to fetch the map from, if it is time to
   */
  public Optional<MappedNode> tick(ClusterMap map, Predicate<MappedNode> answers) {
    heard.values().removeIf(version -> version <= map.version());
    if (awaited <= map.version()) {
      awaited = heard.values().stream().max(Long::compare).orElse(0L);
      waited = 0;
    }
    Set<NodeId> informed = new HashSet<>(holdersAhead(map, refusal.getAndSet(null)));
    if (waited < PATIENCE) {
      waited++;
    } else {
      informed.addAll(heard.keySet());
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
