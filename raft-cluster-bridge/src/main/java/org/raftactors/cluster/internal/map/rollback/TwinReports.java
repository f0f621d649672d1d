package org.raftactors.cluster.internal.map.rollback;

import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether a starting node has a twin, which is a second run of the node at another address.
 *
 * <p>A single report of a twin proves nothing, because the other nodes also report a run that has
 * just ended. A report can also be old, since it may have waited in the network or in a paused
 * process. So the same node must report the twin without a gap for longer than it remembers an
 * ended run, and must then repeat its report in the answer to a new question.
 */
final class TwinReports {

  /** The reports of one node since their last gap. The times are monotonic nanoseconds. */
  private record Series(long first, long last, boolean askedAgain) {}

  private final Inquiry inquiry;
  private final Map<String, Series> byNode = new HashMap<>();
  private long presence;

  /**
   * Begins without any reports.
   *
   * @param presence nanoseconds for which a run counts as present after a hello
   * @param inquiry the question that the hellos of this run ask
   */
  TwinReports(long presence, Inquiry inquiry) {
    this.presence = presence;
    this.inquiry = inquiry;
  }

  /** A node with a longer hello interval remembers an ended run for longer than this node does. */
  void allowForPresence(long nanos) {
    presence = Math.max(presence, nanos);
  }

  /** Notes that a node reports no twin. */
  void withdraw(String node) {
    byNode.remove(node);
  }

  /** Notes that a node reports a twin in its news, and tells whether that proves the twin. */
  boolean prove(String node, StoreNews news, long now) {
    Series before = byNode.get(node);
    if (before == null || now - before.last() > presence) {
      before = new Series(now, now, false);
    }
    boolean isLong = now - before.first() > 2 * presence;
    if (isLong && !before.askedAgain()) {
      inquiry.renew();
    }
    byNode.put(node, new Series(before.first(), now, isLong));
    return before.askedAgain() && inquiry.isAnsweredBy(news);
  }
}
