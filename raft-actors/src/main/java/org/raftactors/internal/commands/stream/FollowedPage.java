package org.raftactors.internal.commands.stream;

import java.util.List;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.raftactors.internal.support.codec.JacksonMessage;

/**
 * The answer to {@link FollowLog}.
 *
 * @param number of the request
 * @param outcome kind of answer
 * @param index of the entry to go on after, if the log was read or is compacted
 * @param term of that entry
 * @param entries all entries with an effect behind the request's position, up to the index
 * @param generation in force at the index; 0 from a replica that knows only the first
 */
public record FollowedPage(
    long number,
    Outcome outcome,
    long index,
    long term,
    List<FollowedEntry> entries,
    long generation)
    implements JacksonMessage, DeadLetterSuppression {

  /** Outcome of a request. */
  public enum Outcome {
    /** The log was read. */
    READ,
    /** This replica's log begins later. */
    COMPACTED,
    /** The position is not in the partition's history. This holds for all replicas. */
    FOREIGN,
    /** This replica has too many readers. */
    BUSY,
    /** This replica does not run, is out of date, or cannot read its journal. */
    UNAVAILABLE
  }

  /**
   * The answer of a replica that cannot serve now.
   *
   * @param number of the request
   * @return a page without entries
   */
  public static FollowedPage unavailable(long number) {
    return new FollowedPage(number, Outcome.UNAVAILABLE, 0, 0, List.of(), 0);
  }
}
