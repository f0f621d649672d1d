package org.raftactors;

import java.util.List;
import java.util.Optional;

/**
 * The answer to the deprecated {@link ReadLog}. New programs use {@link RaftStreams}.
 *
 * @param outcome kind of answer; only {@link Outcome#READ} brings commands
 * @param commands applied ones, in the order of the log, without gaps: entries between two of them
 *     gave no command to the state machine. A batch is never divided between pages
 * @param nextIndex index to go on with: the same if nothing new is applied, the first one that is
 *     left after {@link Outcome#COMPACTED}
 * @param commitIndex up to where this replica knows the log to be committed
 * @param change a split, seal or absorption right before {@code nextIndex}; it has a page of its
 *     own
 */
public record LogPage(
    Outcome outcome,
    List<LoggedCommand> commands,
    long nextIndex,
    long commitIndex,
    Optional<RangeChange> change)
    implements CborMessage {

  /** Outcome of a {@link ReadLog}. */
  public enum Outcome {
    /** It was read; there may be nothing new. */
    READ,
    /**
     * The log begins behind the index that was asked for: a snapshot has replaced what was before,
     * and no hold was in force, or not enough of the log is kept for it. What is missing is only in
     * the state: ask the state machine, then go on from {@link LogPage#nextIndex()}.
     *
     * <p>Also the outcome of a page whose {@link LogPage#change()} is a split or an absorption.
     * Then this log has no gap, but some commands of its keys are in another one.
     */
    COMPACTED,
    /** An earlier request of this reader is not answered yet, or there are too many readers. */
    BUSY,
    /** The replica does not run, or its journal did not answer. Later, or elsewhere. */
    UNAVAILABLE
  }

  /**
   * A page without a change of the key range.
   *
   * @param outcome kind of answer
   * @param commands in order
   * @param nextIndex index to go on with
   * @param commitIndex highest index known to be committed
   */
  public LogPage(Outcome outcome, List<LoggedCommand> commands, long nextIndex, long commitIndex) {
    this(outcome, commands, nextIndex, commitIndex, Optional.empty());
  }

  /**
   * A copy of the list.
   *
   * @param outcome kind of answer
   * @param commands in order
   * @param nextIndex index to go on with
   * @param commitIndex highest index known to be committed
   * @param change of the key range
   */
  public LogPage {
    commands = List.copyOf(commands);
  }
}
