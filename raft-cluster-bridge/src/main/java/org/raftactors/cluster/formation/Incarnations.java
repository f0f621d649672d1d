package org.raftactors.cluster.formation;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.raftactors.cluster.NodeId;

/**
 * The processes of the other nodes, and Pekko's verdicts on them. Pekko judges processes, so a
 * verdict ends when a node's next process is heard. Owned by the node's actor; nothing is durable.
 *
 * <p>Even without a split brain resolver, Pekko downs a process when another process asks to join
 * from the same address. The downed node counts as lost until its next process is heard or has
 * joined. If two sides have downed each other, the nodes of a side without a majority exit after
 * {@code split-grace}.
 */
public final class Incarnations {

  /** A process that is shut out, with the members that were known at that time. */
  private record Quarantine(String incarnation, long since, Set<String> membersThen) {

    boolean isSucceededBy(String member) {
      return member.startsWith(addressOf(incarnation))
          && !member.equals(incarnation)
          && !membersThen.contains(member);
    }
  }

  private final Map<NodeId, String> latest = new HashMap<>();

  /** Members of the Pekko cluster, as far as they have said which node they are. */
  private final Map<String, NodeId> members = new HashMap<>();

  private final Set<NodeId> wereReachable = new HashSet<>();
  private final Map<NodeId, Quarantine> quarantines = new HashMap<>();
  private Set<String> known = Set.of();
  private Set<String> reachable = Set.of();

  /** A process has said hello for a node. */
  public void heard(NodeId node, String incarnation) {
    if (!incarnation.equals(latest.put(node, incarnation))) {
      wereReachable.remove(node);
      quarantines.remove(node);
    }
  }

  /**
   * Takes in the state of the Pekko cluster.
   *
   * @param all its members
   * @param reachableMembers those that are neither unreachable nor on their way out
   */
  public void see(Collection<String> all, Set<String> reachableMembers) {
    reachable = reachableMembers;
    latest.forEach(
        (node, incarnation) -> {
          members.put(incarnation, node);
          if (reachable.contains(incarnation)) {
            wereReachable.add(node);
          }
        });
    members.keySet().retainAll(all);
    known = Set.copyOf(all);
    // A cut may hide the hellos of a node that has restarted.
    quarantines.values().removeIf(each -> all.stream().anyMatch(each::isSucceededBy));
  }

  /**
   * Returns the node whose latest process is a member. It is empty for clients and past processes.
   */
  public Optional<NodeId> nodeOf(String member) {
    return latest.keySet().stream().filter(node -> member.equals(latest.get(node))).findFirst();
  }

  /** Nodes whose process was a reachable member, and is none now. */
  public Set<NodeId> suspected() {
    Set<NodeId> suspected = new HashSet<>(wereReachable);
    suspected.removeIf(node -> reachable.contains(latest.get(node)));
    return suspected;
  }

  /**
   * Tells whether a later process of a member's node has joined. Pekko sees that by itself only if
   * both have the same address.
   *
   * <p>The later process also counts if another lost member still has its address. The process
   * cannot join until Pekko has removed that member, and Pekko removes no member while it waits for
   * the former process.
   */
  public boolean isSuperseded(String member) {
    NodeId node = members.get(member);
    String later = node == null ? null : latest.get(node);
    return later != null
        && !member.equals(later)
        && (reachable.contains(later) || isKeptOut(later, member));
  }

  private boolean isKeptOut(String process, String former) {
    return !known.contains(process)
        && !addressOf(process).equals(addressOf(former))
        && known.stream()
            .anyMatch(
                each -> addressOf(each).equals(addressOf(process)) && !reachable.contains(each));
  }

  private static String addressOf(String incarnation) {
    return incarnation.substring(0, incarnation.lastIndexOf('#') + 1);
  }

  /** This process takes nothing more from another one, for ever. */
  public void quarantined(String incarnation, long now) {
    latest.forEach(
        (node, heard) -> {
          if (heard.equals(incarnation)) {
            quarantines.putIfAbsent(node, new Quarantine(incarnation, now, known));
          }
        });
  }

  /**
   * Finds out whether this process is on the smaller side of a split brain. Sides that have downed
   * each other drop every message of the other, so each has to decide alone.
   *
   * @param nodes all that hold replicas, by id; of two halves, that with the first one is the
   *     larger
   * @param since latest time of a quarantine that counts
   * @return the quarantined nodes, if they are the larger side; otherwise none
   */
  public List<NodeId> quarantinedMajority(List<NodeId> nodes, long since) {
    List<NodeId> quarantined =
        nodes.stream()
            .filter(
                node ->
                    Optional.ofNullable(quarantines.get(node))
                        .filter(found -> found.since() <= since)
                        .isPresent())
            .toList();
    int tieBreak = !nodes.isEmpty() && quarantined.contains(nodes.get(0)) ? 1 : 0;
    return 2 * quarantined.size() + tieBreak > nodes.size() ? quarantined : List.of();
  }
}
