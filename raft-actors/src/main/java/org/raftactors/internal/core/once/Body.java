package org.raftactors.internal.core.once;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/**
 * The commands of an entry. They are applied one after the other, with nothing between.
 *
 * @param commands at least one in a list, otherwise at most one
 * @param list true if the result is a {@link ResultList}
 * @param packet what a relay asks for; a delivery has one letter for each command
 */
public record Body(List<Command> commands, boolean list, @Nullable Packet packet) {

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
    } else if (packet != null && !fits(packet, commands)) {
      throw new IllegalArgumentException(
          "the packet " + packet.kind() + " cannot go with " + commands.size() + " commands");
    }
  }

  private static boolean fits(Packet packet, List<Command> commands) {
    return packet.kind().isCommand()
        && commands.size() == (packet.kind() == Packet.Kind.DELIVER ? packet.letters().size() : 0);
  }

  /** Makes a body without a packet. */
  public Body(List<Command> commands, boolean list) {
    this(commands, list, null);
  }

  /** Returns the body of a relay's entry. Only a delivery carries the commands of its letters. */
  public static Body carrying(Packet.Kind kind, List<Letter> letters) {
    List<Command> commands =
        kind == Packet.Kind.DELIVER
            ? letters.stream()
                .map(letter -> Command.of(letter.body()).traced(letter.trace()))
                .toList()
            : List.of();
    Packet packet = new Packet(kind, letters.stream().map(Letter::mark).toList());
    return new Body(commands, !commands.isEmpty(), packet);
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

  /** {@return true if there is neither a command nor a packet} */
  public boolean isEmpty() {
    return commands.isEmpty() && packet == null;
  }
}
