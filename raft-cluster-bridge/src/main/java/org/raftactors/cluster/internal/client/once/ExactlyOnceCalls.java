package org.raftactors.cluster.internal.client.once;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.cluster.internal.client.routing.Retries;
import org.raftactors.internal.commands.apply.Applied;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.core.log.TermGap;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Refusal;
import org.raftactors.internal.core.once.client.Channel;
import org.raftactors.internal.core.once.client.Copy;
import org.raftactors.internal.core.once.client.Ending;
import org.raftactors.internal.core.once.client.Lane;
import org.raftactors.internal.core.once.client.Listener;
import org.raftactors.internal.core.once.client.Request;
import org.raftactors.internal.support.requests.Expired;

/**
 * The open calls of one sender to one partition, with their deadlines. Turns the answers of
 * replicas into inputs of a {@link Channel}, and its decisions into ends. No I/O, clock or threads.
 */
final class ExactlyOnceCalls implements Listener<ExactlyOnceCall> {
  /** A full table has room again when something in it expires, which nobody can foretell. */
  private static final Rejected<byte[]> FULL =
      Rejected.of(RejectCause.TABLE_FULL, Duration.ofSeconds(1));

  private static final Rejected<byte[]> MALFORMED = Rejections.of(RejectCause.REQUEST_MALFORMED);

  private static final Set<RejectCause> FAILURES =
      Set.of(
          RejectCause.COMMAND_FAILED,
          RejectCause.KEY_SUSPENDED,
          RejectCause.MESSAGES_DIFFER,
          RejectCause.KEY_NOT_OWNED,
          RejectCause.REQUEST_EXPIRED,
          RejectCause.MESSAGE_TOO_LARGE);

  /** The time after which a call in doubt is sent again, if a full table has refused it. */
  private static final long PAUSE = Duration.ofSeconds(10).toNanos();

  /** The final refusal of a call that stays open, because another copy may still be applied. */
  private record FinalRefusal(Rejected<byte[]> rejection, long repeatAt) {}

  private final Channel<ExactlyOnceCall> channel;
  private final BiConsumer<ExactlyOnceCall, ExactlyOnceEnd> ends;
  private final Map<ExactlyOnceCall, Request<ExactlyOnceCall>> open = new LinkedHashMap<>();
  private final Map<ExactlyOnceCall, FinalRefusal> finalRefusals = new HashMap<>();

  /** Not later than that of any open call. */
  private long earliestDeadline = Long.MAX_VALUE;

  /** The last refusal that may pass: the reason for calls that reach their deadline. */
  private Rejected<byte[]> obstacle = Rejections.NO_ANSWER;

  // Details of the input that the channel is handling, for the ends that it reports.
  private Rejected<byte[]> rejection = Rejections.NO_ANSWER;
  private UnknownReason uncertainty = UnknownReason.TIMED_OUT;
  private @Nullable Token token;
  private long position;
  private boolean absent;

  /** True if the last answer was to a rollback, for which a refused commit is a success. */
  private boolean rollsBack;

  ExactlyOnceCalls(
      Function<Listener<ExactlyOnceCall>, Channel<ExactlyOnceCall>> channel,
      BiConsumer<ExactlyOnceCall, ExactlyOnceEnd> ends) {
    this.ends = ends;
    this.channel = channel.apply(this);
  }

  Channel<ExactlyOnceCall> channel() {
    return channel;
  }

  /** Takes out all open requests, for the next owners of their keys. */
  List<Request<ExactlyOnceCall>> handOver() {
    open.clear();
    finalRefusals.clear();
    return channel.handOver();
  }

  void add(ExactlyOnceCall call, Request<ExactlyOnceCall> request) {
    channel.adopt(request);
    if (request.isOpen()) {
      open.put(call, request);
      earliestDeadline = Math.min(earliestDeadline, call.deadline);
    }
  }

  /** Ends a call that was never added. */
  void refuse(ExactlyOnceCall call, Duration retryAfter) {
    ends.accept(
        call,
        new ExactlyOnceEnd.Unanswered(
            new Rejected<>(RejectReason.OVERLOADED, Optional.empty(), retryAfter)));
  }

  int size() {
    return open.size();
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  long earliestDeadline() {
    return earliestDeadline;
  }

  /**
   * Takes in the answer to a copy. A failed command leaves no id, so each further copy would run it
   * again. Its call therefore only waits for the copies that were sent, and is rejected if all of
   * them are refused. If one of them is lost, the call is unknown at its deadline, and no sooner.
   * Until then it is repeated only after a refusal that can pass, and only after a pause.
   *
   * @return false if the pipeline should pause, and then send its open requests again
   */
  boolean take(Copy<ExactlyOnceCall> copy, ProposalResult<byte[]> result, long now) {
    Expired expired = Expired.in(result);
    if (expired != null) {
      takeExpired(copy, expired);
      return true;
    }
    boolean settled = passToChannel(copy, result);
    Request<ExactlyOnceCall> request = copy.request();
    ExactlyOnceCall call = request.tag();
    if (settled || call == null) {
      return settled;
    } else if (!(result instanceof ProposalResult.Unknown)
        && isFinal(rejection)
        && channel.stopRepeating(request)) {
      long repeatAt = rejection.retryCanHelp() ? now + PAUSE : Long.MAX_VALUE;
      finalRefusals.put(call, new FinalRefusal(rejection, repeatAt));
      earliestDeadline = Math.min(earliestDeadline, repeatAt);
      return true;
    }
    FinalRefusal earlier = finalRefusals.get(call);
    if (earlier != null && !request.isInDoubt()) {
      endOrRepeat(call, request, earlier.rejection());
    }
    return false;
  }

  /** A copy with the same end would be refused too, so the call only waits for its other copies. */
  private void takeExpired(Copy<ExactlyOnceCall> copy, Expired expired) {
    Request<ExactlyOnceCall> request = copy.request();
    ExactlyOnceCall call = request.tag();
    channel.refused(copy, false);
    if (call != null && channel.stopRepeating(request)) {
      finalRefusals.put(call, new FinalRefusal(expired.asRejection(), Long.MAX_VALUE));
      if (!request.isInDoubt()) {
        endOrRepeat(call, request, expired.asRejection());
      }
    }
  }

  /** Goes on with a call whose copies have all been refused, one of them finally. */
  private void endOrRepeat(
      ExactlyOnceCall call, Request<ExactlyOnceCall> request, Rejected<byte[]> refusal) {
    Expired expired = Expired.in(refusal);
    if (expired != null && call.until.correct(expired)) {
      finalRefusals.remove(call);
      channel.repeat(request);
    } else {
      rejection = expired == null ? refusal : call.until.explain(expired);
      channel.giveUp(request);
    }
  }

  /** Tells whether a refusal concerns its own request, so that other requests can succeed. */
  private static boolean isFinal(Rejected<byte[]> rejected) {
    return rejected.reason() == RejectReason.TOO_LARGE
        || rejected.equals(FULL)
        || isOverBudget(rejected);
  }

  /** Tells whether a refusal can only have come from a leader that serves. */
  static boolean isFromLeader(ProposalResult<byte[]> result) {
    return isOverBudget(result)
        || (result instanceof Rejected<byte[]> rejected && FAILURES.contains(rejected.cause()));
  }

  /** Returns false if the request of the copy has no outcome yet. */
  private boolean passToChannel(Copy<ExactlyOnceCall> copy, ProposalResult<byte[]> result) {
    if (result instanceof ProposalResult.Committed<byte[]> committed) {
      Outcome outcome = Outcome.decode(committed.result());
      token = committed.token();
      position = copy.entry().position();
      obstacle = outcome.kind() == Outcome.Kind.FULL ? FULL : Rejections.NO_ANSWER;
      rejection = outcome.kind() == Outcome.Kind.MALFORMED ? MALFORMED : obstacle;
      absent = outcome.kind() == Outcome.Kind.ABSENT;
      rollsBack = copy.entry() instanceof ExactlyOnceEntry.Decide decision && !decision.commit();
      boolean settled = channel.answered(copy, outcome);
      absent = false;
      return settled;
    } else if (result instanceof Rejected<byte[]> rejected) {
      rejection = rejected;
      obstacle =
          rejected.reason() == RejectReason.TOO_LARGE
              ? obstacle
              : Retries.toReport(obstacle, rejected);
      channel.refused(copy, isOverBudget(rejected) || !Retries.isWorthwhile(rejected));
      if (isOverBudget(rejected) && open.isEmpty()) {
        return true; // a lane that could not be opened needs no other copy
      }
    }
    return !copy.request().isOpen();
  }

  /** Tells whether a leader has refused a new request for longer than a call should wait. */
  private static boolean isOverBudget(ProposalResult<byte[]> result) {
    return result instanceof Rejected<byte[]> rejected
        && (rejected.cause().equals(RejectCause.TABLE_BUDGET_FULL)
            || Declined.isForItsEffects(rejected));
  }

  /** Ends the calls whose end has passed by the wall clock of this process. */
  void expireByWallClock(long millis) {
    rejection = Rejections.of(RejectCause.REQUEST_EXPIRED);
    open.entrySet().stream()
        .filter(each -> each.getKey().until.wallMillis() <= millis)
        .map(Map.Entry::getValue)
        .toList()
        .forEach(channel::giveUp);
  }

  /** Ends the calls whose deadline has come, and repeats those whose pause is over. */
  void expire(long now) {
    if (earliestDeadline > now) {
      return;
    }
    earliestDeadline = Long.MAX_VALUE;
    List<Request<ExactlyOnceCall>> due = new ArrayList<>();
    open.forEach(
        (call, request) -> {
          FinalRefusal refusal = finalRefusals.get(call);
          long repeatAt = refusal == null ? Long.MAX_VALUE : refusal.repeatAt();
          if (call.deadline <= now) {
            due.add(request);
          } else if (repeatAt <= now) {
            finalRefusals.remove(call);
            channel.repeat(request);
            earliestDeadline = Math.min(earliestDeadline, call.deadline);
          } else {
            earliestDeadline = Math.min(earliestDeadline, Math.min(call.deadline, repeatAt));
          }
        });
    rejection = obstacle;
    due.forEach(channel::giveUp);
  }

  /**
   * Refuses the calls that were not sent, have used half of their time, and would expire before a
   * full link could carry them.
   */
  void shed(long now, long answerAt, Duration retryAfter) {
    if (earliestDeadline >= answerAt) {
      return;
    }
    List<Request<ExactlyOnceCall>> late = new ArrayList<>();
    open.forEach(
        (call, request) -> {
          if (call.deadline < answerAt && call.halfTime <= now && !request.isInDoubt()) {
            late.add(request);
          }
        });
    rejection = new Rejected<>(RejectReason.OVERLOADED, Optional.empty(), retryAfter);
    late.forEach(channel::giveUp);
  }

  /** Ends all calls: the node stops. */
  void stop() {
    uncertainty = UnknownReason.STOPPED;
    obstacle = Rejections.NODE_STOPPED;
    expire(Long.MAX_VALUE);
  }

  @Override
  public void answered(ExactlyOnceCall call, Outcome outcome) {
    Token at = Objects.requireNonNull(token);
    // A retry gets the token of its first copy, unless that is a token of the cluster's
    // predecessor.
    if (outcome.term() != 0
        && outcome.index() != at.index()
        && !TermGap.separates(outcome.term(), at.term())) {
      at = new Token(at.partition(), at.generation(), outcome.term(), outcome.index());
    }
    open.remove(call);
    finalRefusals.remove(call);
    Refusal refusal = rollsBack ? null : Refusal.of(outcome);
    ends.accept(
        call,
        refusal == null
            ? new ExactlyOnceEnd.Answered(outcome, at, position)
            : new ExactlyOnceEnd.Unanswered(Applied.Rejected.of(refusal).answer()));
  }

  @Override
  public void ended(ExactlyOnceCall call, Ending ending) {
    open.remove(call);
    finalRefusals.remove(call);
    ends.accept(
        call,
        switch (ending) {
          case REFUSED -> refused(call);
          case IN_DOUBT -> new ExactlyOnceEnd.Unanswered(new ProposalResult.Unknown<>(uncertainty));
        });
  }

  /**
   * The end of a call that has applied nothing. {@link ExactlyOnceEnd.Apart} says more: that the
   * batch was never applied. A session knows that, since no other call has the same request. For a
   * request with an id, an earlier call may have applied the batch, so only the table can tell.
   */
  private ExactlyOnceEnd refused(ExactlyOnceCall call) {
    return call.apart != null && (absent || channel instanceof Lane)
        ? call.apart
        : new ExactlyOnceEnd.Unanswered(rejection);
  }
}
