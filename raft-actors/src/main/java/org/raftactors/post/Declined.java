package org.raftactors.post;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.RejectCause;
import org.raftactors.core.hosted.HostedEntry;
import org.raftactors.core.hosted.NotOwned;

/**
 * Says that a request had no effect. A state machine throws it as it throws a {@code
 * KeyNotOwnedException}, but the entry then leaves no trace: its request id can be used for a
 * retry, and its ticket stays open.
 */
public final class Declined extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The positions that stand for the causes in a recorded refusal. They are part of the format. */
  private static final Map<Long, RejectCause> CAUSES =
      Map.of(
          0x4261636b6c6f6721L, RejectCause.MESSAGE_BACKLOG_FULL,
          0x4974546872657721L, RejectCause.COMMAND_FAILED,
          0x53757370656e6421L, RejectCause.KEY_SUSPENDED,
          0x4e6f745265616421L, RejectCause.COMMAND_UNREADABLE,
          0x546f6f4c61726765L, RejectCause.MESSAGE_TOO_LARGE);

  private final transient RejectCause rejection;

  /** Makes an exception without a stack trace. */
  public Declined(RejectCause rejection) {
    this(rejection, "");
  }

  /** The same with the name of the class of the application's exception, if there was one. */
  public Declined(RejectCause rejection, String exception) {
    super(
        rejection.description() + (exception.isEmpty() ? "" : " It threw " + exception + "."),
        null,
        false,
        false);
    this.rejection = rejection;
  }

  /** Rejects a request that has touched a key of another partition. */
  public Declined(NotOwned reason) {
    super(reason.detail(), null, false, false);
    this.rejection = RejectCause.KEY_NOT_OWNED;
  }

  public RejectCause rejection() {
    return rejection;
  }

  /**
   * Tells whether a declined entry must leave a trace. A timer would otherwise be due for ever, and
   * the later commands of a session would wait for its number.
   */
  public static boolean usesUp(HostedEntry entry) {
    return entry instanceof HostedEntry.Fire || entry instanceof HostedEntry.Numbered;
  }

  /** Returns the reason to record for an entry that must leave a trace. */
  public NotOwned recorded(long partition) {
    return new NotOwned(partition, positionOf(rejection));
  }

  /** Returns the position that stands for a cause. */
  public static long positionOf(RejectCause cause) {
    return CAUSES.entrySet().stream()
        .filter(each -> each.getValue().equals(cause))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow();
  }

  /** Returns the cause that {@link #recorded} has put into a reason, or null for a real key. */
  public static @Nullable RejectCause causeIn(NotOwned reason) {
    return CAUSES.get(reason.position());
  }
}
