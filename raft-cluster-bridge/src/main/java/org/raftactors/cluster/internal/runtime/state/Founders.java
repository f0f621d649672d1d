package org.raftactors.cluster.internal.runtime.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.internal.support.format.FormatLevel;

/**
 * Chooses the format level of a cluster's first map. If this process has seen the cluster begin
 * empty, and each initial node has made an offer in its hellos, it is the highest level that all of
 * them read. Otherwise it is 0, from where the cluster rises by itself. Nothing is durable, so a
 * node that restarts before the first map exists chooses 0, too. Written by the node's actor, and
 * read by any thread.
 */
public final class Founders {

  /** A node's zone, and the highest level that it reads. */
  private record Offer(String zone, int level) {}

  /** The offer of each node by its id, or empty if the node has made no offer. */
  private final Map<String, Optional<Offer>> offers = new ConcurrentHashMap<>();

  /** Notes a hello of another node that has no map yet. */
  public void heard(NodeCommand.Hello hello) {
    offers.merge(
        hello.greeting().from(),
        hello.foundingZone().map(zone -> new Offer(zone, hello.level())),
        (earlier, now) -> earlier.flatMap(first -> now.map(last -> lower(first, last))));
  }

  /** An upgrade must not count, because it would close the node's way back. */
  private static Offer lower(Offer first, Offer last) {
    return new Offer(last.zone(), Math.min(first.level(), last.level()));
  }

  /** Notes that the cluster has just begun without a backup, and this node's own offer. */
  public void beganEmpty(String self, String zone) {
    offers.put(self, Optional.of(new Offer(zone, FormatLevel.NEWEST)));
  }

  /** Returns the level of the data that replicas may write under a map. */
  public int level(ClusterMap map) {
    int mapped = map.version() == 0 ? command(map).level().orElse(map.level()) : map.level();
    return Math.max(FormatLevel.BASE, mapped);
  }

  /** Zones enter the map together with the levels, because replicas may move from then on. */
  public SystemCommand.Found command(ClusterMap initial) {
    List<MappedNode> willing =
        initial.nodes().stream().flatMap(node -> introduced(node).stream()).toList();
    Optional<Integer> level = willing.stream().map(MappedNode::level).min(Integer::compare);
    return willing.size() == initial.nodes().size()
        ? new SystemCommand.Found(initial.initialPartitions(), willing, level)
        : new SystemCommand.Found(initial.initialPartitions(), initial.nodes());
  }

  private Optional<MappedNode> introduced(MappedNode node) {
    return offers
        .getOrDefault(node.id().value(), Optional.empty())
        .map(offer -> node.at(node.host(), node.port(), offer.level()).in(offer.zone()));
  }
}
