package org.raftactors.core.hosted;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The commands of an entry. They are applied one after the other, with nothing between.
 *
 * @param commands at least one in a list, otherwise at most one
 * @param list true if the result is a {@link ResultList}
 */
@InternalApi
public record Body(List<Command> commands, boolean list) {

  /** No command: the entry applies nothing, and only asks for what is recorded. */
  public static final Body NONE = new Body(List.of(), false);

  /**
   * Checks the number of commands.
   *
   * @param commands at least one in a list, otherwise at most one
   * @param list true if the result is a {@link ResultList}
   */
  public Body {
    commands = List.copyOf(commands);
    if (list ? commands.isEmpty() : commands.size() > 1) {
      throw new IllegalArgumentException(
          list ? "a list needs at least one command" : commands.size() + " commands need a list");
    }
  }

  /**
   * {@return a single command}
   *
   * @param command the command
   */
  public static Body of(Command command) {
    return new Body(List.of(command), false);
  }

  /**
   * {@return commands that are applied as one}
   *
   * @param commands at least one
   */
  public static Body listOf(List<Command> commands) {
    return new Body(commands, true);
  }

  /** {@return true if there is no command} */
  public boolean isEmpty() {
    return commands.isEmpty();
  }
}
