package org.raftactors.cluster.internal.support.formation;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.raftactors.cluster.NodeId;

/**
 * The processes of the other nodes, and Pekko's verdicts on them. Pekko judges processes, so a
 * verdict ends when a node's next process is heard. Owned by the node's actor; nothing is durable.
 *
 * <p>Even without a split brain resolver, Pekko downs a process when another process asks to join
 * from the same address. The downed node counts as lost until its next process is heard or has
 * joined. If two sides have downed each other, the nodes of a side without a majority exit after
 * {@code split-grace}.
 *
 * <p>A process that was heard until it was downed is no such side. It learns that it was downed,
 * and ends. This happens to both ends of a broken link, which a resolver downs together, and the
 * remaining nodes wait for their next processes for any time. But a new cut may keep the news from
 * such a process. So it counts after all if its address keeps accepting connections for eight times
 * {@code split-grace}, which is longer than a process needs to stop or to start.
 */
public final class Incarnations {

  private static final int GRACES_TO_END = 8;

  /**
   * A process that is shut out, with the members that were known at that time.
   *
   * @param wasHeard true if the process was heard shortly before, so that it is expected to end
   */
  private record Quarantine(
      String incarnation, long since, Set<String> membersThen, boolean wasHeard) {

    boolean isSucceededBy(String member) {
      return member.startsWith(addressOf(incarnation))
          && !member.equals(incarnation)
          && !membersThen.contains(member);
    }
  }

  private final long grace;
  private final Map<NodeId, String> latest = new HashMap<>();
  private final Map<NodeId, Long> heardAt = new HashMap<>();

  /** Since when each attempt to connect to a quarantined process has succeeded. */
  private final Map<NodeId, Long> listeningSince = new HashMap<>();

  /** Members of the Pekko cluster, as far as they have said which node they are. */
  private final Map<String, NodeId> members = new HashMap<>();

  /** Since when the latest process of each node has said that it has quarantined this one. */
  private final Map<NodeId, Long> shutOutSince = new HashMap<>();

  private final Set<NodeId> wereReachable = new HashSet<>();
  private final Map<NodeId, Quarantine> quarantines = new HashMap<>();
  private Set<String> known = Set.of();
  private Set<String> reachable = Set.of();

  /** Takes {@code split-grace} in nanoseconds, which is the unit of all times here. */
  public Incarnations(long grace) {
    this.grace = grace;
  }

  /** A process has said hello for a node. */
  public void heard(NodeId node, String incarnation, long now) {
    heardAt.put(node, now);
    if (!incarnation.equals(latest.put(node, incarnation))) {
      wereReachable.remove(node);
      quarantines.remove(node);
      shutOutSince.remove(node);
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
          if (heard.equals(incarnation) && !quarantines.containsKey(node)) {
            boolean wasHeard = now - heardAt.getOrDefault(node, now) < grace;
            quarantines.put(node, new Quarantine(incarnation, now, known, wasHeard));
            listeningSince.remove(node);
          }
        });
  }

  /**
   * Notes that a node has quarantined this process, and tells whether that node would have ended by
   * now if it had quarantined a majority.
   */
  public boolean staysShutOutBy(NodeId node, long now) {
    return now - shutOutSince.computeIfAbsent(node, any -> now) >= (GRACES_TO_END + 4) * grace;
  }

  /**
   * Returns the nodes whose quarantined processes are expected to end, if this process would be on
   * the smaller side without their end. The caller tells {@link #probed} whether they still listen.
   *
   * @param nodes all that hold replicas, by id
   */
  public List<NodeId> expectedToEnd(List<NodeId> nodes) {
    return largerSide(nodes, quarantines::containsKey).stream()
        .filter(node -> Objects.requireNonNull(quarantines.get(node)).wasHeard())
        .toList();
  }

  /** Notes whether the address of a node has just accepted a connection. */
  public void probed(NodeId node, boolean listens, long now) {
    if (listens) {
      listeningSince.putIfAbsent(node, now);
    } else {
      listeningSince.remove(node);
    }
  }

  /**
   * Finds out whether this process is on the smaller side of a split brain. Sides that have downed
   * each other drop every message of the other, so each has to decide alone.
   *
   * @param nodes all that hold replicas, by id; of two halves, that with the first one is the
   *     larger
   * @return the quarantined nodes, if they are the larger side; otherwise none
   */
  public List<NodeId> quarantinedMajority(List<NodeId> nodes, long now) {
    listeningSince.keySet().retainAll(expectedToEnd(nodes));
    return largerSide(nodes, node -> mayRunApart(node, now));
  }

  private boolean mayRunApart(NodeId node, long now) {
    Quarantine found = quarantines.get(node);
    return found != null
        && (found.wasHeard()
            ? now - listeningSince.getOrDefault(node, now) >= GRACES_TO_END * grace
            : now - found.since() >= grace);
  }

  private static List<NodeId> largerSide(List<NodeId> nodes, Predicate<NodeId> isApart) {
    List<NodeId> apart = nodes.stream().filter(isApart).toList();
    int tieBreak = !nodes.isEmpty() && apart.contains(nodes.get(0)) ? 1 : 0;
    return 2 * apart.size() + tieBreak > nodes.size() ? apart : List.of();
  }
}
