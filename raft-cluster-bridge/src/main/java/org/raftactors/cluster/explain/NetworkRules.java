package org.raftactors.cluster.explain;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.explain.NodeFacts.Peer;
import org.raftactors.cluster.system.MappedNode;

/** Tells a node that is down from one that is cut off, by comparing who hears whom. */
record NetworkRules(Survey survey, NodeId node, Findings findings) {

  private static final String REPAIR =
      "Check firewalls, routes, names and certificates between these nodes. Each node opens its own"
          + " connections to the others.";

  void apply() {
    NodeAnswer answer = survey.answer(node);
    if (answer.kind() == NodeAnswer.Kind.ONLY_HEARD) {
      findings
          .warning(
              Code.ONE_WAY_CUT,
              "%s hears %s, but gets no answer from it at %s: messages from %s to %s are lost"
                  .formatted(survey.self(), node, answer.address(), survey.self(), node))
          .at(node)
          .remedy(REPAIR);
    } else if (answer.kind() == NodeAnswer.Kind.OTHER_NODE) {
      findings
          .warning(
              Code.NODE_UNREACHABLE,
              "%s is not at %s: another node answers there".formatted(node, answer.address()))
          .at(node)
          .remedy("Correct raft-actors.node.initial-nodes, unless that node is replacing it.");
    } else if (answer.kind() == NodeAnswer.Kind.SILENT) {
      silent(answer);
    }
    survey.nodes().stream()
        .flatMap(other -> survey.facts(other.id()).peer(node).stream())
        .filter(this::isRejected)
        .findFirst()
        .ifPresent(this::rejected);
    for (MappedNode other : survey.nodes()) {
      survey
          .facts(other.id())
          .peer(node)
          .filter(peer -> !isRejected(peer))
          .ifPresent(peer -> seenBy(other.id(), peer));
    }
  }

  private void silent(NodeAnswer answer) {
    Optional<Peer> own = survey.facts(survey.self()).peer(node);
    long silence = own.map(Peer::silenceMillis).orElse(0L);
    // A node that has just died is missed by one a moment before the others miss it.
    List<NodeId> witnesses =
        survey.nodes().stream()
            .map(MappedNode::id)
            .filter(
                other ->
                    survey
                        .facts(other)
                        .peer(node)
                        .filter(
                            peer ->
                                peer.heard()
                                    && !peer.absent()
                                    && 2 * peer.silenceMillis() < silence)
                        .isPresent())
            .toList();
    if (own.filter(Peer::absent).isPresent() && !witnesses.isEmpty()) {
      findings
          .warning(
              Code.NETWORK_CUT,
              "%s runs, for it is heard by %s, but nothing of it has reached %s for %s"
                  .formatted(node, Words.all(witnesses), survey.self(), Words.time(silence)))
          .at(node)
          .figure("silenceMillis", silence)
          .remedy(REPAIR);
      return;
    }
    boolean alone =
        survey.nodes().stream()
            .map(MappedNode::id)
            .noneMatch(other -> !other.equals(survey.self()) && survey.answer(other).wasReached());
    findings
        .warning(
            Code.NODE_UNREACHABLE,
            "%s does not answer at %s, and %s. It is down, paused or cut off%s"
                .formatted(
                    node,
                    answer.address(),
                    own.filter(Peer::heard).isPresent()
                        ? "was last heard " + Words.time(silence) + " ago"
                        : "was not heard since " + survey.self() + " started",
                    alone
                        ? "; or "
                            + survey.self()
                            + " is cut off itself, since it reaches no other node"
                        : ""))
        .at(node)
        .figure("silenceMillis", silence)
        .remedy(
            "Start it; if it ends again, its log says why. If it runs, check the network, and that"
                + " its own settings name this address. If its disk is lost or damaged, start a"
                + " node with a new id that replaces it.");
  }

  private boolean isRejected(Peer peer) {
    return !peer.objection().isEmpty() && (peer.absent() || !survey.answer(node).runs());
  }

  private void rejected(Peer peer) {
    findings
        .warning(Code.NODE_REJECTED, "%s was not let in: %s".formatted(node, peer.objection()))
        .at(node)
        .remedy(
            "Start it with its own data and settings. If its data is lost, start a node with a"
                + " new id that replaces it.");
  }

  private void seenBy(NodeId other, Peer peer) {
    if (survey.isLost(node, other) && !survey.isLost(other, node)) {
      boolean heardBack =
          survey.facts(node).peer(other).filter(back -> back.heard() && !back.absent()).isPresent();
      findings
          .warning(
              heardBack ? Code.ONE_WAY_CUT : Code.NETWORK_CUT,
              "Messages from %s to %s have been lost for %s%s"
                  .formatted(
                      node,
                      other,
                      Words.time(peer.silenceMillis()),
                      heardBack ? ", while those in the other direction arrive" : ""))
          .at(other)
          .figure("silenceMillis", peer.silenceMillis())
          .remedy(REPAIR);
    } else if (survey.isLost(node, other) && node.compareTo(other) < 0) {
      findings
          .warning(
              Code.NETWORK_CUT,
              "%s and %s both run, but have not heard each other for %s"
                  .formatted(node, other, Words.time(peer.silenceMillis())))
          .figure("silenceMillis", peer.silenceMillis())
          .remedy(REPAIR);
    }
  }
}
