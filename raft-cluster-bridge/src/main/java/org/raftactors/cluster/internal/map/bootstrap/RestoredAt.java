package org.raftactors.cluster.internal.map.bootstrap;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * The position of the state that a partition begins with.
 *
 * @param index of the last entry in it
 * @param term of that entry
 * @param hosted true if it holds request ids, tickets or timers
 */
public record RestoredAt(
    long index, long term, @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hosted) {

  /** That of a state without any. */
  public RestoredAt(long index, long term) {
    this(index, term, false);
  }
}
