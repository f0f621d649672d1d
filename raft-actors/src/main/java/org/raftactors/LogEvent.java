package org.raftactors;

/**
 * An element of {@link RaftStreams#eventsAfter}: applied commands, or a change of the key range.
 *
 * @param <C> commands
 */
public sealed interface LogEvent<C> permits Committed, LogEvent.RangeChanged {

  /** {@return the position of the entry, to resume behind it} */
  Token token();

  /**
   * A split, a seal or an absorption.
   *
   * @param change its kind, its keys and the other partition
   * @param <C> commands
   */
  record RangeChanged<C>(RangeChange change) implements LogEvent<C> {
    @Override
    public Token token() {
      return change.token();
    }
  }
}
