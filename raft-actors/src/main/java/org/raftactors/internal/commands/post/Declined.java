package org.raftactors.internal.commands.post;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Failure;
import org.raftactors.internal.core.once.FailureCause;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * Says that a request had no effect. A state machine throws it as it throws a {@code
 * KeyNotOwnedException}, but the entry then leaves no trace: its request id can be used for a
 * retry, and its ticket stays open.
 */
public final class Declined extends RuntimeException implements Tracing.Coded {
  private static final long serialVersionUID = 1L;

  /** The detail of a declined call that stored verdicts name, and that release 0.8.0 can send. */
  private static final String BELOW_LEVEL =
      "The command would make a call, which needs format level 8, and had no effect. Upgrade all"
          + " nodes, and then run 'raft-admin raise-level 8'. In a group, upgrade all members.";

  private static final List<RejectCause> RECORDED_BY_CODE =
      List.of(RejectCause.CALL_BACKLOG_FULL, RejectCause.MESSAGES_DIFFER);

  private final transient RejectCause rejection;

  /** Makes an exception without a stack trace. */
  public Declined(RejectCause rejection) {
    this(rejection, "");
  }

  /** The same with the name of the class of the application's exception, if there was one. */
  public Declined(RejectCause rejection, String exception) {
    this(
        rejection.description() + (exception.isEmpty() ? "" : " It threw " + exception + "."),
        rejection);
  }

  private Declined(String detail, RejectCause rejection) {
    super(detail, null, false, false);
    this.rejection = rejection;
  }

  /** Makes the exception for a cause that was recorded. */
  public static Declined of(FailureCause cause, String exception) {
    if (exception.equals(RejectCause.LEVEL_NOT_RAISED.code())) {
      return new Declined(BELOW_LEVEL, RejectCause.LEVEL_NOT_RAISED);
    }
    return RECORDED_BY_CODE.stream()
        .filter(each -> each.code().equals(exception))
        .findAny()
        .map(Declined::new)
        .orElseGet(() -> new Declined(rejectionOf(cause), exception));
  }

  /**
   * Tells whether a command was applied, and declined for a message or call that it would have
   * stored. That lasts too long for a client to wait, and says nothing about other commands.
   */
  public static boolean isForItsEffects(Rejection rejection) {
    RejectCause cause = rejection.cause();
    return cause.equals(RejectCause.MESSAGE_BACKLOG_FULL)
        || cause.equals(RejectCause.CALL_BACKLOG_FULL)
        || (cause.equals(RejectCause.LEVEL_NOT_RAISED) && rejection.detail().contains(BELOW_LEVEL));
  }

  /**
   * Returns this with the one cause by which every client knows that a session's number is used.
   */
  public Declined asFailedCommand() {
    return new Declined(detail(), RejectCause.COMMAND_FAILED);
  }

  private static RejectCause rejectionOf(FailureCause cause) {
    return switch (cause) {
      case MESSAGE_BACKLOG_FULL -> RejectCause.MESSAGE_BACKLOG_FULL;
      case COMMAND_FAILED -> RejectCause.COMMAND_FAILED;
      case KEY_SUSPENDED -> RejectCause.KEY_SUSPENDED;
      case COMMAND_UNREADABLE -> RejectCause.COMMAND_UNREADABLE;
      case MESSAGE_TOO_LARGE -> RejectCause.MESSAGE_TOO_LARGE;
    };
  }

  /** Returns the text for the caller. */
  public String detail() {
    return Objects.requireNonNull(getMessage());
  }

  public RejectCause rejection() {
    return rejection;
  }

  @Override
  public String code() {
    return rejection.code();
  }

  /**
   * Tells whether a declined entry must leave a trace. A timer would otherwise be due for ever, and
   * the later commands of a session would wait for its number.
   */
  public static boolean usesUp(ExactlyOnceEntry entry) {
    return entry instanceof ExactlyOnceEntry.Fire || entry instanceof ExactlyOnceEntry.Numbered;
  }

  /**
   * Returns what a recording leader writes into the log. A declined call or a held key is a failed
   * command, with the code of its cause in place of an exception's class. The format has no cause
   * of its own for it.
   */
  public Failure.Caused asFailure() {
    return RECORDED_BY_CODE.contains(rejection)
        ? new Failure.Caused(FailureCause.COMMAND_FAILED, rejection.code())
        : new Failure.Caused(recorded(), "");
  }

  /** Returns the cause to record, which each exception of a bare command has. */
  public FailureCause recorded() {
    return Arrays.stream(FailureCause.values())
        .filter(each -> rejectionOf(each).equals(rejection))
        .findFirst()
        .orElseThrow();
  }
}
