package org.raftactors.cluster.internal.map.rollback;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.raftactors.cluster.internal.map.bootstrap.NodeIdentity;
import org.raftactors.cluster.internal.map.system.Whereabouts;

/**
 * Answers of the other nodes to one question: how far do they know this store to have been? Only a
 * hello that was written after the question counts, so each names the one that it answers. Nothing
 * of it is durable: each run asks anew.
 *
 * <p>A majority has to answer, this node included ({@link Quorums}). Whoever is missing then is
 * waited for a while: it may be the only one that knows.
 */
final class Inquiry {

  /** The number of a hello that asks nothing, or answers nothing. */
  static final long NONE = 0;

  private final String own;
  private Quorums quorums;
  private final long patience;
  private final Set<String> answered = new HashSet<>();
  private long question;
  private long quietSince;

  /**
   * Asks for the first time.
   *
   * @param own the node that asks
   * @param run a random number of its process
   * @param patience nanoseconds for which the rest is waited for after the last sign of trouble
   */
  Inquiry(NodeIdentity own, long run, long patience) {
    this.own = own.node();
    this.quorums = Quorums.of(own.node(), own.nodes());
    this.patience = patience;
    this.question = run | 1; // never NONE
  }

  /** Other nodes are asked from now on. */
  void among(Whereabouts known) {
    quorums = Quorums.of(own, known);
    answered.removeIf(node -> !quorums.counts(node));
  }

  /**
   * Lets a majority of the founders suffice as long as no map is known. The settings may also list
   * nodes that have yet to join, and these cannot answer before this node has taken them in.
   */
  void alsoAmong(List<String> founders) {
    quorums = quorums.or(Quorums.of(own, founders));
  }

  void begin(long now) {
    quietSince = now;
  }

  /** Asks again: what was answered before does not count any more. */
  void repeat(long now) {
    answered.clear();
    renew();
    quietSince = now;
  }

  /** Changes the number of the question, and keeps the answers that have been counted. */
  void renew() {
    question += 2;
  }

  /** The number that an answer has to name. */
  long question() {
    return question;
  }

  boolean isAnsweredBy(StoreNews news) {
    return news.answered() == question;
  }

  void count(String node) {
    if (quorums.counts(node)) {
      answered.add(node);
    }
  }

  /** Something is wrong with a node: it does not count, and the waiting begins anew. */
  void object(String node, long now) {
    answered.remove(node);
    quietSince = now;
  }

  /** True if enough nodes have answered, and the rest has had its time. */
  boolean isOver(long now) {
    return answered.containsAll(quorums.awaited())
        || (quorums.isMajority(answered) && now - quietSince >= patience);
  }

  /** The nodes that have not answered, in order. */
  List<String> silent() {
    return quorums.awaited().stream().filter(each -> !answered.contains(each)).toList();
  }
}
