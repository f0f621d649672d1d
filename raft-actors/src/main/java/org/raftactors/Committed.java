package org.raftactors;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.raftactors.internal.commands.stream.CommandIds;
import org.raftactors.internal.commands.stream.WatchedCommands;

/**
 * A log entry whose commands the state machine has applied: an element of {@link RaftStreams}.
 *
 * <p><b>An entry can have many commands</b>, which share its token and timestamp. These are the
 * commands of an atomic batch, or the messages and scheduled commands of any keys that were
 * delivered together. So a token names no command, but {@link #idOf} does. No token points into the
 * middle of an entry.
 *
 * @param token position of the entry; {@link RaftStreams#after} resumes behind it
 * @param timestamp value of {@link ApplyContext#timestamp()} for the entry
 * @param commands in the order in which they were applied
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
    commands = commands instanceof WatchedCommands<C> ? commands : List.copyOf(commands);
    typeNames = List.copyOf(typeNames);
  }

  /**
   * Gives the id of one command, for a reader without outcomes.
   *
   * @param place the command's index in {@link #commands}
   * @return the id that {@link Applied#id} describes
   * @throws IndexOutOfBoundsException if the entry has no such command
   */
  public String idOf(int place) {
    return CommandIds.of(token, timestamp, Objects.checkIndex(place, commands.size()));
  }
}
