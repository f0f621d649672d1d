package org.raftactors.internal.actor.machine.host;

import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import java.util.Optional;
import org.raftactors.Codec;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.commands.post.StoredCommands;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * The reason why a leader with this build would refuse a stored command.
 *
 * @param forLog quotes no data, and is the same for all commands with one mistake
 * @param inFull may quote the stored bytes, and is only for {@code explain} and the test kit
 */
public record DecodingFailure(String forLog, String inFull) {

  /** Does with each command of an item what a leader does before it admits a delivery. */
  public static Optional<DecodingFailure> of(Codec<?> codec, StoredCommands.Item item) {
    try {
      for (Command each : item.commands()) {
        Object command = CodecCalls.decodeNew(codec, each.bytes(), each.offset(), each.length());
        if (command == null) {
          return plain("the codec decodes it to null");
        } else if (item.target().filter(key -> namesAnother(codec, command, key)).isPresent()) {
          return plain(
              "the function given to Codecs.withKeys names another key for the %s than its target"
                  .formatted(command.getClass().getName()));
        }
      }
      return Optional.empty();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      String text = CodecException.adviceIn(e).orElseGet(() -> LogText.quote(e));
      return Optional.of(new DecodingFailure(LogText.withoutQuotes(text), text + unknownField(e)));
    }
  }

  private static Optional<DecodingFailure> plain(String text) {
    return Optional.of(new DecodingFailure(text, text));
  }

  @SuppressWarnings("unchecked") // by the same codec
  private static boolean namesAnother(Codec<?> codec, Object command, String target) {
    return !KeyedCodec.keyOf((Codec<Object>) codec, command).orElse(target).equals(target);
  }

  /** An advice leaves that name out, because it may have been the key of a map. */
  private static String unknownField(Throwable failure) {
    return failure.getCause() instanceof UnrecognizedPropertyException unknown
        ? ". The stored field is " + LogText.key(unknown.getPropertyName())
        : "";
  }
}
