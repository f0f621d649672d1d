package org.raftactors.internal.core.once.client;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Outcome;

/**
 * The open requests of one sender to one generation of a partition. A request is open until its
 * listener is told, which happens exactly once. Each copy may be delivered and answered once at
 * most, at any later time and in any order. A copy whose fate is unknown is never reported.
 *
 * @param <T> the caller's tag of a request
 */
public interface Channel<T> {

  /**
   * Adds a request. A lane takes only the position and the body of the entry.
   *
   * @param tag the caller's tag of the request
   * @param entry the entry to send
   * @return the request, by which it can be given up
   */
  default Request<T> submit(T tag, ExactlyOnceEntry entry) {
    Request<T> request = Request.of(tag, entry);
    adopt(request);
    return request;
  }

  /**
   * Ends this channel: its partition has committed a later generation, so no copy that it has sent
   * can enter a log any more. Late answers are ignored.
   *
   * @return the open requests, of a lane in the order of the calls
   */
  List<Request<T>> handOver();

  /**
   * Adds a request behind all others. The copies of this channel must be fenced by a generation
   * that follows all in which the request was sent.
   *
   * @param request a new one, or one that a channel of the same kind has handed over
   */
  void adopt(Request<T> request);

  /** {@return the next copy, which counts as sent from now on; null if none may leave} */
  @Nullable Copy<T> next();

  /** {@return the number of open requests that wait to be sent, for the first time or again} */
  int due();

  /**
   * Takes in the table's answer to a copy.
   *
   * @param copy the copy that was sent
   * @param outcome the table's answer
   * @return false if its request needs another copy
   */
  boolean answered(Copy<T> copy, Outcome outcome);

  /**
   * Takes in that a copy was not appended to the log.
   *
   * @param copy the copy that was sent
   * @param forGood true if another copy would fare no better
   */
  void refused(Copy<T> copy, boolean forGood);

  /**
   * Sends no more copies of an open request, but still takes the answers to its earlier copies.
   *
   * @param request a request of this channel
   * @return false if the request must be repeated, because later requests wait for its outcome
   */
  default boolean stopRepeating(Request<T> request) {
    return false;
  }

  /**
   * Takes {@link #stopRepeating} back.
   *
   * @param request a request of this channel
   */
  default void repeat(Request<T> request) {}

  /** Makes all open requests due again. Safe at any time. */
  void rewind();

  /**
   * Ends a request, if it is open. It is never sent again.
   *
   * @param request a request of this channel
   */
  void giveUp(Request<T> request);
}
