package org.raftactors;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A log entry whose commands the state machine has applied: an element of {@link RaftStreams}. A
 * batch is one element, so no token points into the middle of one.
 *
 * @param token position of the entry; {@link RaftStreams#after} resumes behind it
 * @param timestamp value of {@link ApplyContext#timestamp()} for the entry
 * @param commands one command, or those of a batch in their order
 * @param typeNames for each command, the type name that its proposer gave, if any
 * @param <C> commands
 */
public record Committed<C>(
    Token token, Instant timestamp, List<C> commands, List<Optional<String>> typeNames)
    implements LogEvent<C> {

  /**
   * Copies the lists.
   *
   * @param token position of the entry
   * @param timestamp time of the entry
   * @param commands in order
   * @param typeNames one for each command
   */
  public Committed {
    commands = List.copyOf(commands);
    typeNames = List.copyOf(typeNames);
  }
}
