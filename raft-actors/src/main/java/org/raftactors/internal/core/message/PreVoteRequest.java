package org.raftactors.internal.core.message;

import org.raftactors.internal.core.log.LogPosition;

/**
 * Asks whether the receiver would vote for the sender in the given term (thesis 9.6). The receiver
 * promises nothing. A replica that does not stand for election sends it only to show its log, where
 * one of the two may lack the end of its log.
 *
 * @param term the term that the sender would start, one above its own
 * @param last the end of the sender's log
 * @param ledTerm the latest term that the sender has led since it started, so that its log has all
 *     that was committed up to that term; 0 if there is none
 * @param cautious true if the sender may lack the end of its log, and needs to see the receiver's
 */
public record PreVoteRequest(long term, LogPosition last, long ledTerm, boolean cautious)
    implements RaftMessage {

  /**
   * Creates the request of a replica that is not cautious, and has not led since it started.
   *
   * @param term the term that the sender would start, one above its own
   * @param last the end of the sender's log
   */
  public PreVoteRequest(long term, LogPosition last) {
    this(term, last, 0, false);
  }
}
