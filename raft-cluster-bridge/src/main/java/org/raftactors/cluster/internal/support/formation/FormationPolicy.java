package org.raftactors.cluster.internal.support.formation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;

/**
 * Formation of one Pekko cluster from the nodes: a state machine without I/O, clock or threads.
 * Nothing about partitions depends on it, so it may take its time.
 *
 * <ul>
 *   <li>A node in no cluster joins one that another node says it is in. It asks the nodes of the
 *       largest cluster first, beginning with the leader of partition 1 and then by node id. It
 *       asks the next node if joining takes too long.
 *   <li>Only where nobody is known to be in one, a node forms it: if it leads partition 1, and has
 *       for a while in one term, so that it has heard what an earlier leader did, and a majority of
 *       the nodes, itself included, says now that they are in none. A node that is cut off does not
 *       lead, and hears no majority: it forms nothing.
 *   <li>Two clusters can come to be all the same, for instance when a node that has just formed one
 *       is paused while the others elect another leader. Then the cluster with the most nodes that
 *       are heard stays, or of two equal clusters that with the leader of partition 1 in the
 *       highest term. The other nodes give way one at a time, each after a grace: they restart, and
 *       join.
 *   <li>Pekko ignores the gossip of a member that it does not know. Two nodes are therefore in one
 *       cluster only if they list each other, or if a chain of such nodes connects them. A node
 *       whose contact has died right after the join lists all members, but is alone.
 * </ul>
 */
public final class FormationPolicy {

  /** The next step. */
  public sealed interface Decision {

    /** Nothing. */
    record Stay() implements Decision {}

    /** Form a cluster. */
    record Form() implements Decision {}

    /**
     * Join the cluster of a node.
     *
     * @param via the node
     */
    record Join(NodeId via) implements Decision {}

    /**
     * Leave the process, so that its next run joins the others' cluster.
     *
     * @param leader a node of the cluster that stays
     */
    record Restart(NodeId leader) implements Decision {}
  }

  private static final Decision STAY = new Decision.Stay();

  private record Heard(ClusterView view, long at) {}

  private final IntSupplier majority;
  private final long presence;
  private final long steadiness;
  private final long joinPatience;
  private final long splitGrace;
  private final Map<NodeId, Heard> heard = new TreeMap<>();
  private final Map<NodeId, Long> apartSince = new TreeMap<>();

  private long leadingTerm;
  private long leadingSince;
  private @Nullable NodeId joining;
  private long joiningSince;
  private long splitSince = -1;

  /**
   * For one run of a node. All durations in nanoseconds.
   *
   * @param majority gives the number of nodes that are one, this node included
   * @param presence for how long a hello counts; longer than between two of them
   * @param joinPatience after which another node is asked to be joined
   * @param splitGrace time for which two clusters may be seen side by side
   */
  public FormationPolicy(IntSupplier majority, long presence, long joinPatience, long splitGrace) {
    this.majority = majority;
    this.presence = presence;
    this.steadiness = presence / 2;
    this.joinPatience = joinPatience;
    this.splitGrace = splitGrace;
  }

  /** Another node said hello. */
  public void heard(NodeId from, ClusterView view, long now) {
    heard.put(from, new Heard(view, now));
  }

  /**
   * Decides on the next step; to be asked from time to time.
   *
   * @param own view of this node
   * @param now monotonic nanoseconds
   */
  public Decision decide(ClusterView own, long now) {
    heard.values().removeIf(each -> now - each.at() > presence);
    if (own.leads() != leadingTerm) {
      leadingTerm = own.leads();
      leadingSince = now;
    }
    return switch (own.standing()) {
      case NONE -> joinOrForm(own, now);
      case MEMBER -> stayOrGiveWay(own, now);
      case LEFT -> STAY;
    };
  }

  /**
   * Tells whether a majority remains without this node, as of the last decision. A node that has
   * left its Pekko cluster is about to end, and does not count.
   *
   * @param holders the nodes that hold replicas
   */
  public boolean hearsMajorityOf(Collection<NodeId> holders) {
    return countStaying(holders) >= majority.getAsInt();
  }

  /** Counts the other nodes among the given nodes that are heard, and are not about to end. */
  public long countStaying(Collection<NodeId> nodes) {
    return nodes.stream()
        .map(heard::get)
        .filter(each -> each != null && each.view().standing() != ClusterView.Standing.LEFT)
        .count();
  }

  /**
   * Returns the nodes that have been in another Pekko cluster than this node for the whole grace.
   *
   * @param own view of this node
   * @param now monotonic nanoseconds
   */
  public List<NodeId> apart(ClusterView own, long now) {
    heard.values().removeIf(each -> now - each.at() > presence);
    List<ClusterView> together = clusters(own).get(own.incarnation());
    heard.forEach(
        (node, last) -> {
          if (together != null
              && last.view().standing() == ClusterView.Standing.MEMBER
              && !together.contains(last.view())) {
            apartSince.putIfAbsent(node, now);
          } else {
            apartSince.remove(node);
          }
        });
    apartSince.keySet().retainAll(heard.keySet());
    return apartSince.entrySet().stream()
        .filter(each -> now - each.getValue() >= grace(own, each.getKey()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Tells whether another Pekko cluster certainly has more nodes than that of this node. Members
   * that are not heard count for this side, so the largest cluster never finds itself outnumbered.
   *
   * @param apart the latest result of {@link #apart}
   * @param nodes number of all nodes
   */
  public boolean isOutnumbered(ClusterView own, List<NodeId> apart, int nodes) {
    if (apart.isEmpty()) {
      return false;
    }
    Map<String, List<ClusterView>> clusters = clusters(own);
    int possible = Math.min(own.members().size(), nodes - apart.size());
    int here = Math.max(possible, clusterOf(own, clusters).size());
    return apart.stream().anyMatch(node -> clusterOf(viewOf(node), clusters).size() > here);
  }

  private Decision joinOrForm(ClusterView own, long now) {
    if (joining != null && now - joiningSince < joinPatience) {
      return STAY;
    }
    // A node that joins a cluster which has to give way would have to restart again.
    Comparator<ClusterView> strength = strength(clusters(own));
    List<NodeId> members =
        heard.entrySet().stream()
            .filter(each -> each.getValue().view().standing() == ClusterView.Standing.MEMBER)
            .map(Map.Entry::getKey)
            .sorted(Comparator.comparing(this::viewOf, strength.reversed()))
            .toList();
    if (!members.isEmpty()) {
      NodeId via = members.get((members.indexOf(joining) + 1) % members.size());
      joining = via;
      joiningSince = now;
      return new Decision.Join(via);
    }
    joining = null;
    long inNone =
        heard.values().stream()
            .filter(each -> each.view().standing() == ClusterView.Standing.NONE)
            .count();
    boolean leadsSteadily = own.leads() > 0 && now - leadingSince >= steadiness;
    return leadsSteadily && inNone + 1 >= majority.getAsInt() ? new Decision.Form() : STAY;
  }

  private Decision stayOrGiveWay(ClusterView own, long now) {
    joining = null;
    Optional<NodeId> elsewhere = givesWayTo(own);
    if (elsewhere.isEmpty()) {
      splitSince = -1;
      return STAY;
    }
    if (splitSince < 0) {
      splitSince = now;
    }
    return now - splitSince >= grace(own, elsewhere.get())
        ? new Decision.Restart(elsewhere.get())
        : STAY;
  }

  /** A node of the cluster that stays, if this node is not in that cluster and is next to go. */
  private Optional<NodeId> givesWayTo(ClusterView own) {
    Map<String, List<ClusterView>> clusters = clusters(own);
    List<ClusterView> all = members(own);
    ClusterView stays =
        Collections.max(all, strength(clusters).thenComparing(ClusterView::incarnation));
    List<ClusterView> going =
        all.stream().filter(view -> !clusterOf(stays, clusters).contains(view)).toList();
    boolean isNext =
        going.stream()
            .min(Comparator.comparing(ClusterView::incarnation))
            .filter(own::equals)
            .isPresent();
    return heard.keySet().stream().filter(node -> isNext && viewOf(node).equals(stays)).findAny();
  }

  /** Orders members by the sizes of their clusters, and then by the terms in which they lead. */
  private static Comparator<ClusterView> strength(Map<String, List<ClusterView>> clusters) {
    return Comparator.comparingLong((ClusterView view) -> clusterOf(view, clusters).size())
        .thenComparingLong(ClusterView::leads);
  }

  private static List<ClusterView> clusterOf(
      ClusterView member, Map<String, List<ClusterView>> clusters) {
    return Objects.requireNonNull(clusters.get(member.incarnation()));
  }

  private ClusterView viewOf(NodeId node) {
    return Objects.requireNonNull(heard.get(node)).view();
  }

  private List<ClusterView> members(ClusterView own) {
    return Stream.concat(Stream.of(own), heard.values().stream().map(Heard::view))
        .filter(view -> view.standing() == ClusterView.Standing.MEMBER)
        .toList();
  }

  /** Returns for the incarnation of each member the members that its gossip reaches. */
  private Map<String, List<ClusterView>> clusters(ClusterView own) {
    Map<String, List<ClusterView>> clusters = new TreeMap<>();
    List<ClusterView> left = new ArrayList<>(members(own));
    while (!left.isEmpty()) {
      List<ClusterView> cluster = new ArrayList<>(List.of(left.remove(0)));
      for (int i = 0; i < cluster.size(); i++) {
        ClusterView one = cluster.get(i);
        clusters.put(one.incarnation(), cluster);
        List<ClusterView> partners =
            left.stream().filter(other -> lists(one, other) && lists(other, one)).toList();
        cluster.addAll(partners);
        left.removeAll(partners);
      }
    }
    return clusters;
  }

  /** If only one of two nodes lists the other, a join may still be under way. */
  private long grace(ClusterView own, NodeId node) {
    return lists(own, viewOf(node)) || lists(viewOf(node), own)
        ? Math.max(splitGrace, joinPatience)
        : splitGrace;
  }

  private static boolean lists(ClusterView view, ClusterView member) {
    return view.members().contains(member.incarnation());
  }
}
