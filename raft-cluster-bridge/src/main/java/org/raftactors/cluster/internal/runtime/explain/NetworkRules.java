package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts.Peer;

/** Tells a node that is down from one that is cut off, by comparing who hears whom. */
record NetworkRules(Survey survey, NodeId node, Findings findings) {

  private static final String REPAIR =
      "Check firewalls, routes, names and certificates between these nodes. Each node opens its own"
          + " connections to the others.";

  private static final String TWO_CLUSTERS =
      "The two clusters have separate data, so make sure that each client uses the right one. Stop"
          + " the node that should not be there, or give it an address that the other cluster does"
          + " not use.";

  void apply() {
    NodeAnswer answer = survey.answer(node);
    if (answer.kind() == NodeAnswer.Kind.ONLY_HEARD) {
      findings
          .warning(
              Code.ONE_WAY_CUT,
              "%s hears %s, but gets no answer from it at %s: messages from %s to %s are lost"
                  .formatted(survey.self(), node, answer.address(), survey.self(), node))
          .at(node)
          .report(REPAIR);
    } else if (answer.kind() == NodeAnswer.Kind.OTHER_NODE) {
      otherNode(answer);
    } else if (answer.kind() == NodeAnswer.Kind.OTHER_CLUSTER) {
      findings
          .warning(
              Code.OTHER_CLUSTER,
              "%s is not at %s: node %s of another cluster, %s, answers there"
                  .formatted(
                      node, answer.address(), answer.facts().node(), answer.facts().cluster()))
          .at(node)
          .report(TWO_CLUSTERS + " " + absentRemedy());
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
    answer.facts().belonging().ifPresent(own -> own.ignored().forEach(this::ignored));
  }

  private void otherNode(NodeAnswer answer) {
    findings
        .warning(
            Code.NODE_UNREACHABLE,
            "%s is not at %s: another node, %s, answers there"
                .formatted(node, answer.address(), answer.facts().node()))
        .at(node)
        .report(absentRemedy());
  }

  /** Until the cluster exists, the settings are the only source of addresses. */
  private String absentRemedy() {
    return survey.map().version() < 0
        ? "Correct the address of %s in raft-actors.node.initial-nodes.".formatted(node)
        : ("If %1$s is gone for good, remove it with `leave %1$s`, or start a node with a new id"
                + " that replaces it. Otherwise start %1$s with its own data at a free address:"
                + " the other nodes follow it there.")
            .formatted(node);
  }

  /** Reports a node that this node hears and does not listen to, unless another finding does. */
  private void ignored(NodeFacts.Ignored other) {
    if (other.cluster().isPresent()) {
      boolean wasAsked =
          survey.answers().values().stream()
              .anyMatch(
                  answer ->
                      answer.kind() == NodeAnswer.Kind.OTHER_CLUSTER
                          && answer.address().equals(other.address()));
      if (!wasAsked) {
        findings
            .warning(
                Code.OTHER_CLUSTER,
                "%s hears another cluster at %s: %s"
                    .formatted(node, other.address(), other.reason()))
            .at(node)
            .report(TWO_CLUSTERS);
      }
    } else if (other.joiner().orElse(false)) {
      findings
          .warning(
              Code.NODE_IGNORED,
              "%s does not take in the node %s at %s: %s"
                  .formatted(node, other.node(), other.address(), other.reason()))
          .at(node)
          .report("Remove that cause. If the new node has ended meanwhile, start it again.");
    } else if (survey.facts(node).peers().stream()
        .noneMatch(peer -> peer.node().value().equals(other.node()) && isRejected(peer))) {
      findings
          .warning(
              Code.NODE_IGNORED,
              "%s hears a node %s at %s, but ignores it: %s"
                  .formatted(node, other.node(), other.address(), other.reason()))
          .at(node)
          .report(
              "Stop the process at that address, or start it with its own data and settings. To"
                  + " add it to this cluster, give it a new id, an empty data directory and"
                  + " raft-actors.node.join = on.");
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
                                    && 2 * (peer.silenceMillis() + imprecision(other)) < silence)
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
          .report(REPAIR);
      return;
    }
    boolean alone =
        survey.nodes().stream()
            .map(MappedNode::id)
            .noneMatch(other -> !other.equals(survey.self()) && survey.answer(other).wasReached());
    findings
        .warning(
            Code.NODE_UNREACHABLE,
            "%s does not answer at %s%s. It is down, paused or cut off%s"
                .formatted(
                    node,
                    answer.address(),
                    own.map(this::lastHeard).orElse(""),
                    alone
                        ? "; or "
                            + survey.self()
                            + " is cut off itself, since it reaches no other node"
                        : ""))
        .at(node)
        .figure("silenceMillis", silence)
        .report(
            "Start it; if it ends again, its log says why. If it runs, check the network, and that"
                + " its own settings name this address. If it has moved, its"
                + " raft-actors.node.initial-nodes must name a node at its present address. If its"
                + " disk is lost or damaged, start a node with a new id that replaces it.");
  }

  private String lastHeard(Peer peer) {
    return peer.heard()
        ? ", and was last heard " + Words.time(peer.silenceMillis()) + " ago"
        : ", and was not heard since " + survey.self() + " started";
  }

  /**
   * A node counts silence in whole hello intervals, which may be longer than those of this node.
   */
  private long imprecision(NodeId witness) {
    long interval = helloMillis(witness);
    return interval > helloMillis(survey.self()) ? interval : 0;
  }

  private long helloMillis(NodeId id) {
    return survey.facts(id).settings().map(SettingFacts::helloMillis).orElse(0L);
  }

  private boolean isRejected(Peer peer) {
    return !peer.objection().isEmpty() && (peer.absent() || !survey.answer(peer.node()).mayRun());
  }

  private void rejected(Peer peer) {
    findings
        .warning(Code.NODE_REJECTED, "%s was not let in: %s".formatted(node, peer.objection()))
        .at(node)
        .report(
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
          .report(REPAIR);
    } else if (survey.isLost(node, other) && node.compareTo(other) < 0) {
      findings
          .warning(
              Code.NETWORK_CUT,
              "%s and %s both run, but have not heard each other for %s"
                  .formatted(node, other, Words.time(peer.silenceMillis())))
          .figure("silenceMillis", peer.silenceMillis())
          .report(REPAIR);
    }
  }
}
