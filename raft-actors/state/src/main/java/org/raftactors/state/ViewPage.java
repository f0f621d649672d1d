package org.raftactors.state;

import java.util.List;
import java.util.Optional;

/**
 * One page of the answer to a {@link Search}.
 *
 * @param rows the rows, in the order of the search
 * @param next the token for {@link Search#page}, or empty after the last page. It holds the term,
 *     the key and the name of the last row in Base64, so it stays valid on any node and at any time
 * @param <V> the type of the rows
 */
public record ViewPage<V>(List<Found<V>> rows, Optional<String> next) {

  /**
   * A row that a search has found.
   *
   * @param key the key that the row belongs to
   * @param name the whole name of the row
   * @param value the value of the row
   * @param <V> the type of the value
   */
  public record Found<V>(String key, String name, V value) {}
}
