package org.raftactors.state;

import java.util.List;

/**
 * The state of one partition, as a command or a query sees it. It is valid only during the call
 * that received it, and on the thread of that call.
 */
public interface DiskState {

  /**
   * Gives the rows of a key. Pass the key that the request was sent with, because any other key may
   * belong to another partition, now or after a split.
   *
   * <p>Any other key is refused, unless the request has listed it or {@link #owns} has confirmed
   * it. If the codecs {@linkplain org.raftactors.Codecs#withKeys name no keys}, the first key that
   * a request uses counts as its own.
   *
   * <p>A refusal throws. The command then has no effect on any replica, even if it catches the
   * exception, and its proposer gets a rejection. A query is rejected in the same way. To change
   * another key, use {@link Rows#send}.
   *
   * @param key the key
   * @return its rows, which are empty if it has none
   */
  Rows of(String key);

  /**
   * Tells whether the partition owns a key at this place of its log, and lets the request touch it
   * if so. The answer can change with each split. The test kits confirm no second key.
   *
   * @param key the key
   * @return true if {@link #of} accepts the key from now on
   */
  boolean owns(String key);

  /**
   * Lists the first keys that have rows. Keys are ordered by their positions, which are the hashes
   * that requests are routed by, and not by their text.
   *
   * @param limit the greatest number of keys, at least 1
   * @return the keys; fewer than the limit only if no more follow
   */
  List<String> keys(int limit);

  /**
   * Lists the next page of the keys that have rows.
   *
   * @param key the last key of the previous page, which need not exist any more
   * @param limit the greatest number of keys, at least 1
   * @return the keys after it; fewer than the limit only if no more follow
   */
  List<String> keysAfter(String key, int limit);

  /**
   * Reads the partition's clock, a number that commands can only raise. A split copies the clock,
   * and a merge keeps the greater value, so the clock never falls for any key.
   *
   * <p>So {@code state.raiseClock(state.clock() + 1)} gives version numbers that never fall for any
   * key, even if the key was deleted meanwhile. Two partitions may give the same number.
   *
   * @return the clock, which begins at 0
   */
  long clock();

  /**
   * Raises the partition's clock. A value that is not above the clock changes nothing.
   *
   * @param value the least value that the clock has afterwards
   * @throws IllegalStateException in a query
   */
  void raiseClock(long value);
}
