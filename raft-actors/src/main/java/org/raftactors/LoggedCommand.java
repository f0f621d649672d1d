package org.raftactors;

import java.util.Optional;
import org.raftactors.codec.bounded.CodecCalls;

/**
 * An applied command as it stands in the log.
 *
 * @param index of its entry; rises from command to command, with gaps where the log has entries of
 *     its own; the commands of a batch share one, as do messages that were delivered together
 * @param term of its entry
 * @param timestampMillis value of {@link ApplyContext#timestamp()} for it, in milliseconds since
 *     1970
 * @param command as encoded by the application's codec for commands; not to be changed
 * @param typeName type name that the proposer gave, if any
 */
@SuppressWarnings("ArrayRecordComponent") // as decoded from the wire; compared by identity only
public record LoggedCommand(
    long index, long term, long timestampMillis, byte[] command, Optional<String> typeName) {

  /**
   * A command without a type name.
   *
   * @param index of its entry
   * @param term of its entry
   * @param timestampMillis time of its entry
   * @param command encoded
   */
  public LoggedCommand(long index, long term, long timestampMillis, byte[] command) {
    this(index, term, timestampMillis, command, Optional.empty());
  }

  /**
   * The command.
   *
   * @param codec that of the application's commands
   * @param <C> commands
   * @return decoded
   * @throws RuntimeException from the codec, for bytes that are not its own
   */
  public <C> C decoded(Codec<C> codec) {
    return CodecCalls.decode(codec, command);
  }
}
