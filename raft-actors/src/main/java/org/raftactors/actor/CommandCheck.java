package org.raftactors.actor;

import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.core.log.Payload;
import org.raftactors.monitoring.LogText;
import org.raftactors.monitoring.ThrottledLog;

/**
 * A leader's look at a command before it enters the log: one whose bytes are damaged, or that this
 * release cannot decode, would stop every replica that is to apply it. What was decoded here goes
 * with whoever waits for the outcome, so that it is not decoded again. Keeps nothing.
 */
final class CommandCheck {

  private final ThrottledLog log;
  private final Codec<?> codec;
  private final String label;
  private final int maxBytes;

  CommandCheck(ReplicaBlueprint<?, ?, ?> blueprint, ThrottledLog log) {
    this.log = log;
    this.codec = blueprint.codecs().command();
    this.label = blueprint.label();
    this.maxBytes = blueprint.settings().core().maxEntryBytes();
  }

  /** Tells whether the core refuses the command for its size: then it is not decoded. */
  boolean isTooLarge(Payload command) {
    return command.length() > maxBytes;
  }

  /**
   * Decodes a command.
   *
   * @param from receiver of the outcome, for error messages
   * @return the command, or null if it must not enter the log
   */
  @Nullable Object decode(Payload command, Object from) {
    if (!command.isIntact()) {
      log.error(
          "{} refuses a command of {} bytes from {}: they are not those that were proposed. Its"
              + " proposer must not change them afterwards; if it does not, look for bad memory",
          label,
          command.length(),
          from);
      return null;
    }
    try {
      Object decoded = codec.decode(command.bytes(), command.offset(), command.length());
      if (decoded != null) {
        return decoded;
      }
      log.error("{} refuses a command from {}: it decodes to null", label, from);
    } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError e) {
      log.error(
          "{} refuses a command of {} bytes from {}, which its codec cannot read. A newer release"
              + " may have written it: upgrade this node",
          label,
          command.length(),
          from,
          LogText.redact(e));
    }
    return null;
  }
}
