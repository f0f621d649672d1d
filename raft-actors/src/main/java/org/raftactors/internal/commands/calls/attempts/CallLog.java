package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * Logs why calls do not end. A group has no {@code explain}, so each line names the call, its key
 * and one cause. A line hides only repetitions with the same kind and cause. Thread-safe.
 */
final class CallLog {

  private static final ThrottledLog LOG = new ThrottledLog(LoggerFactory.getLogger(Attempts.class));

  private CallLog() {}

  /** Waiting for places or for the rate is no fault, so it gets only a notice. */
  static void isHeldBack(long partition, String kind, Cause cause) {
    String format = "p{} has calls of the kind {}, which wait because {}";
    ThrottledLog log = LOG.about(List.of(kind, cause));
    if (cause == Cause.NONE || cause == Cause.RATE_LIMITED) {
      log.info(format, partition, LogText.key(kind), adviceFor(cause));
    } else {
      log.warn(format, partition, LogText.key(kind), adviceFor(cause));
    }
  }

  private static String adviceFor(Cause cause) {
    return switch (cause) {
      case NO_HANDLER ->
          "this build has no handler for them. Deploy a build whose Calls has this kind, or run"
              + " `cancel-calls`";
      case HELD ->
          "this node has not caught up with the system partition since its start, or the cluster"
              + " comes from a restore or a recovery. Run `explain` to learn which. In the second"
              + " case, check them with `calls`, and then run `resume`";
      case PAUSED -> "an operator has paused this kind. Run `unpause-calls KIND`";
      case SWITCHED_OFF ->
          "the settings switch calls off. Restart with raft-actors.background-work.calls set to on";
      case OUTCOMES_WAIT ->
          "too many outcomes have not reached their keys. If the keys refuse them, `stalled-pairs`"
              + " lists them, so deploy a fix";
      case KEY_HELD_BACK ->
          "their keys are suspended, or refuse their own messages. Run `explain` for the way out";
      case PAST_DEADLINE ->
          "they are past their deadlines by this node's clock, but have not ended. Check that"
              + " clock, and run `explain`";
      case RATE_LIMITED -> "they exceed this node's share of the rate, which Calls.rate sets";
      default -> "their keys get no further places, whose number Calls.limit sets";
    };
  }

  static void hasTooManyThreads(String kind, int abandoned) {
    LOG.about(kind)
        .error(
            "{} abandoned threads of the kind {} still hang, so further ones keep their places."
                + " Restart this node, and give the handler's client a timeout",
            abandoned,
            LogText.key(kind));
  }

  static void isAbandoned(Job job) {
    LOG.about(job.call.kind())
        .warn(
            "an attempt of {} still runs a minute after its interruption, so it loses its place,"
                + " and is repeated. Give the handler's client a timeout. Its key is {}",
            nameOf(job),
            LogText.redactKey(job.call.key()));
  }

  static void hasNoThread(String kind, Throwable failure) {
    LOG.about(kind)
        .error("the calls of the kind {} get no further thread", LogText.key(kind), failure);
  }

  static void hasFailed(Job job, Throwable failure) {
    LOG.about(subjectOf(job, failure))
        .warn(
            "an attempt of {} has failed, and will be repeated. Its key is {}",
            nameOf(job),
            LogText.redactKey(job.call.key()),
            LogText.redact(failure));
  }

  static void hasBadOutcome(Job job, Throwable failure) {
    LOG.about(subjectOf(job, failure))
        .error(
            "the handler of {} has returned an outcome that cannot be stored, so it will run again."
                + " The call's key is {}",
            nameOf(job),
            LogText.redactKey(job.call.key()),
            LogText.redact(failure));
  }

  /** Says why the time of an attempt is over. */
  static String endOfTime(Job job, Duration timeout) {
    return job.runsUntilDeadline
        ? "its call's deadline has come"
        : "it has reached its timeout of " + timeout.toMillis() + " ms, which Calls.limit sets";
  }

  static void isInterrupted(Job job, String reason) {
    LOG.about(List.of(job.call.kind(), reason))
        .warn(
            "an attempt of {} is interrupted, because {}. Its key is {}",
            nameOf(job),
            reason,
            LogText.redactKey(job.call.key()));
  }

  private static String nameOf(Job job) {
    return "call %s of the kind %s in p%s"
        .formatted(job.call.id(), LogText.key(job.call.kind()), job.queue.sweep.partition());
  }

  private static List<Object> subjectOf(Job job, Throwable failure) {
    return List.of(job.call.kind(), Stream.of(failure.getStackTrace()).limit(2).toList());
  }
}
