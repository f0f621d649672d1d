package org.raftactors.internal.core.once.client;

import org.raftactors.internal.core.once.Outcome;

/**
 * Receiver of the one end of each request. It must not call the channel.
 *
 * @param <T> the caller's tag of a request
 */
public interface Listener<T> {

  /**
   * The table has given the final answer.
   *
   * @param tag the caller's tag of the request
   * @param outcome the table's answer
   */
  void answered(T tag, Outcome outcome);

  /**
   * The request has ended without such an answer.
   *
   * @param tag the caller's tag of the request
   * @param ending the knowledge about its copies
   */
  void ended(T tag, Ending ending);
}
