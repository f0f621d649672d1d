package org.raftactors.internal.commands.post;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.monitoring.ShellWord;

/**
 * Encoded commands that a replica's state keeps in order to apply them later. Each has a
 * <i>place</i>, at which a reader can continue after the state has changed. Called on the state
 * machine's thread.
 */
public interface StoredCommands {

  /** The place before all others. */
  static byte[] start() {
    return new byte[0];
  }

  /**
   * A scheduled command, a message, a timer or a ticket.
   *
   * @param target the key that its commands must name, if that is known
   * @param description says which item it is, and may quote keys
   */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  record Item(
      byte[] place, List<Command> commands, Optional<String> target, Supplier<String> description) {

    private static final int LONGEST_TEXT = 128;

    public static Item scheduled(
        byte[] place, String key, byte[] name, long millis, byte[] command) {
      return new Item(
          place,
          List.of(Command.of(command)),
          Optional.of(key),
          () ->
              "the command %s that the key %s has scheduled for %s"
                  .formatted(quoted(textOf(name)), quoted(key), Instant.ofEpochMilli(millis)));
    }

    public static Item message(byte[] place, Letter letter) {
      return new Item(
          place,
          List.of(Command.of(letter.body())),
          Optional.of(letter.to()),
          () ->
              "message %s from the key %s to the key %s"
                  .formatted(letter.number(), quoted(letter.from()), quoted(letter.to())));
    }

    private static String textOf(byte[] name) {
      String text = new String(name, StandardCharsets.UTF_8);
      return text.contains("\uFFFD") ? "0x" + HexFormat.of().formatHex(name) : text;
    }

    /** Cuts a long text, so that a finding has room for its cause. */
    private static String quoted(String text) {
      return ShellWord.upTo(LONGEST_TEXT, text);
    }
  }

  /** Returns the next few items after a place in a short time, or none at the end. */
  List<Item> after(byte[] place);

  /** Returns the item at a place, unless it is gone. */
  Optional<Item> at(byte[] place);

  /** Tells whether items may have been added since the previous call. */
  boolean takeNews();
}
