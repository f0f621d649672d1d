package org.raftactors.cluster.internal.map.rollback;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Whereabouts;

/**
 * The other nodes that an {@link Inquiry} needs. A node cannot know the true voters before its
 * replicas run, because they may be changing. So a majority of any of these groups is enough: the
 * nodes that hold voters, and the nodes that are up, each with or without a node that is leaving.
 * Each node remembers the stores of all others, whatever replicas it holds.
 *
 * <p>Safety does not rest on an intersection of these majorities. The asking node is the node in
 * doubt and counts in each of them, so even two majorities of one group may share no other node. An
 * older copy is detected if any node answers that has heard a later state of the store, and a
 * majority only sets the least number of such answers. A leaving node hears the stores like any
 * other node, and adding it to a group never lowers that number. The founders, which count until a
 * map is stored, are the group that the first map would give.
 *
 * @param awaited the nodes that are given some time, even when a majority has answered
 * @param groups each without the asking node, which counts in all of them
 * @param inMoves the nodes that may hold a voter in an open move. Such a node joins each group when
 *     it answers, so it neither raises nor lowers the least number of answers
 */
record Quorums(List<String> awaited, List<List<String>> groups, List<String> inMoves) {

  /** Returns the quorums of a cluster that has only its initial nodes. */
  static Quorums of(String own, List<String> nodes) {
    List<String> others = nodes.stream().filter(each -> !each.equals(own)).toList();
    return new Quorums(others, List.of(others), List.of());
  }

  /** Returns the quorums of a cluster whose nodes may have changed. */
  static Quorums of(String own, Whereabouts known) {
    List<String> voters = others(own, known.holders());
    List<String> up = others(own, known, standing -> standing == NodeStanding.UP);
    List<String> upOrLeaving =
        others(
            own,
            known,
            standing -> standing == NodeStanding.UP || standing == NodeStanding.LEAVING);
    List<String> leaving = others(own, known, standing -> standing == NodeStanding.LEAVING);
    List<String> votersOrLeaving = Stream.concat(voters.stream(), leaving.stream()).toList();
    List<String> inMoves = others(own, known.inMoves().orElse(List.of()));
    List<String> mayVote = Stream.concat(voters.stream(), inMoves.stream()).toList();
    // The only voter is a majority by itself, but it first listens to whoever else there is.
    return new Quorums(
        voters.isEmpty() ? up : mayVote,
        List.of(voters, votersOrLeaving, up, upOrLeaving),
        inMoves);
  }

  private static List<String> others(String own, Whereabouts known, Predicate<NodeStanding> which) {
    return others(
        own,
        known.nodes().stream()
            .filter(node -> which.test(node.standing()))
            .map(node -> node.id())
            .toList());
  }

  private static List<String> others(String own, List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).filter(each -> !each.equals(own)).toList();
  }

  /** Returns quorums that await the same nodes, and also accept the majorities of other quorums. */
  Quorums or(Quorums other) {
    return new Quorums(
        awaited,
        Stream.concat(groups.stream(), other.groups.stream()).distinct().toList(),
        inMoves);
  }

  /** Tells whether the answer of a node counts. */
  boolean counts(String node) {
    return groups.stream().anyMatch(group -> group.contains(node));
  }

  /** Tells whether these nodes and the asking node are a majority of some group. */
  boolean isMajority(Set<String> answered) {
    List<String> joining = inMoves.stream().filter(answered::contains).toList();
    return groups.stream()
        .map(group -> Stream.concat(group.stream(), joining.stream()).distinct().toList())
        .anyMatch(
            group ->
                group.stream().filter(answered::contains).count() + 1 > (group.size() + 1) / 2);
  }
}
