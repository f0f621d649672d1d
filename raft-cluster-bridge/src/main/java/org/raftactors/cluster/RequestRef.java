package org.raftactors.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.ClientCounters;
import org.raftactors.cluster.internal.client.RequestKeys;
import org.raftactors.cluster.internal.support.pekko.Internals;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.Stages;
import org.slf4j.LoggerFactory;

/**
 * Passes each {@link RaftRequest} to a client on the sender's thread, and tells the outcome.
 *
 * <p>No actor stands between sender and client. An actor would need a mailbox, which either has no
 * bound or drops requests without an answer, and it would encode all commands on one thread. The
 * reference is not registered anywhere, so it is garbage like any object when nobody holds it.
 */
final class RequestRef<C, Q, R> {
  private static final ThrottledLog LOG =
      new ThrottledLog(LoggerFactory.getLogger(RequestRef.class));

  private final ActorSystem<?> system;
  private final RaftClient<C, Q, R> client;
  private final ClientCounters counters;

  /** Null for the deadlines of the settings. */
  private final @Nullable Duration within;

  private RequestRef(ActorSystem<?> system, RaftClient<C, Q, R> client, @Nullable Duration within) {
    this.system = system;
    this.client = client;
    this.counters = ClientCounters.get(system);
    this.within = within;
  }

  @SuppressWarnings("unchecked") // the typed reference takes nothing else
  static <C, Q, R> ActorRef<RaftRequest<C, Q, R>> of(
      ActorSystem<?> system, RaftClient<C, Q, R> client, @Nullable Duration within) {
    RequestRef<C, Q, R> receiver = new RequestRef<>(system, client, within);
    return Internals.functionRef(
        system,
        "raft-client",
        message -> {
          if (message instanceof RaftRequest.Write<?, ?, ?> write) {
            receiver.write((RaftRequest.Write<C, Q, R>) write);
          } else if (message instanceof RaftRequest.Read<?, ?, ?> read) {
            receiver.read((RaftRequest.Read<C, Q, R>) read);
          } else {
            return false;
          }
          return true;
        });
  }

  private void write(RaftRequest.Write<C, Q, R> write) {
    CompletionStage<ProposalResult<R>> outcome;
    try {
      outcome = propose(write);
    } catch (Throwable e) {
      write.replyTo().tell(counters.refused(notSent(write, e).asProposalResult()));
      return;
    }
    var unused =
        outcome.whenComplete(
            (result, failure) ->
                write.replyTo().tell(failure == null ? result : failed(write, failure)));
  }

  private CompletionStage<ProposalResult<R>> propose(RaftRequest.Write<C, Q, R> write) {
    C command = write.command();
    String key = write.key().orElseGet(() -> client.keys().ofCommand(command));
    Optional<RequestId> id = write.id();
    if (id.isEmpty() && !write.inOrder()) {
      return within == null ? client.propose(key, command) : client.propose(key, command, within);
    }
    Duration deadline = Objects.requireNonNullElse(within, client.hosted().deadline());
    return id.isPresent()
        ? client.proposeOnce(key, command, id.get(), deadline)
        : client.hosted().proposeTyped(key, command, deadline);
  }

  private ProposalResult<R> failed(RaftRequest<C, Q, R> request, Throwable failure) {
    Throwable cause = Objects.requireNonNull(Stages.cause(failure));
    if (cause instanceof RequestIdReusedException) {
      return ProposalResult.Rejected.of(RejectCause.REQUEST_ID_REUSED, Duration.ZERO);
    }
    logUnreadable(request, cause);
    return new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST);
  }

  private void read(RaftRequest.Read<C, Q, R> read) {
    CompletionStage<ReadResult<R>> answer;
    try {
      answer = ask(read);
    } catch (Throwable e) {
      read.replyTo().tell(counters.refused(notSent(read, e).asReadResult()));
      return;
    }
    var unused =
        answer.whenComplete(
            (result, failure) -> {
              if (failure == null) {
                read.replyTo().tell(result);
              } else if (read.condition().isEmpty()
                  || !(failure instanceof CancellationException)) {
                read.replyTo().tell(unanswered(read, failure));
              }
            });
  }

  private CompletionStage<ReadResult<R>> ask(RaftRequest.Read<C, Q, R> read) {
    String key = read.key().orElseGet(() -> client.keys().ofQuery(read.query()));
    Predicate<? super R> condition = read.condition().orElse(null);
    if (condition != null) {
      CompletionStage<ReadResult<R>> wait =
          client.readWhen(
              key, read.query(), result -> meets(condition, result), read.within().orElseThrow());
      Internals.cancelWith(system, read.replyTo(), wait.toCompletableFuture());
      return wait;
    }
    return within == null
        ? client.read(key, read.query(), read.level())
        : client.read(key, read.query(), read.level(), within);
  }

  private boolean meets(Predicate<? super R> condition, R result) {
    try {
      return condition.test(result);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw new ConditionFailure(e);
    }
  }

  /** Tells an exception of a condition from an exception of the codec. */
  private static final class ConditionFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ConditionFailure(Throwable cause) {
      super(cause);
    }
  }

  private ReadResult<R> unanswered(RaftRequest.Read<C, Q, R> read, Throwable failure) {
    Throwable thrown = Objects.requireNonNull(Stages.cause(failure));
    if (thrown instanceof ConditionFailure) {
      RejectCause cause = RejectCause.CONDITION_FAILED;
      Throwable ofCondition = Objects.requireNonNull(thrown.getCause());
      LOG.about(List.of(cause, read.toString()))
          .warn("the condition of {} has thrown an exception", read, LogText.redact(ofCondition));
      String detail =
          "The condition threw a %s. The client's log has the stack trace."
              .formatted(ofCondition.getClass().getName());
      return ReadResult.Rejected.of(cause, detail, Optional.empty(), Duration.ZERO);
    }
    logUnreadable(read, thrown);
    return ReadResult.Rejected.of(RejectCause.ANSWER_UNREADABLE, Duration.ZERO);
  }

  private static Rejection notSent(RaftRequest<?, ?, ?> request, Throwable thrown) {
    ApplicationFailures.rethrowIfFatal(thrown);
    RejectCause cause =
        thrown instanceof RequestKeys.WrongKey ? RejectCause.WRONG_KEY : RejectCause.NOT_ENCODED;
    LOG.about(List.of(cause, request.toString())) // The text names only the class.
        .warn("{} is rejected. {}", request, cause.description(), LogText.redact(thrown));
    String advice =
        CodecException.adviceIn(thrown).map(text -> " Reason: " + text + ".").orElse("");
    return ProposalResult.Rejected.of(
        cause, cause.description() + advice, Optional.empty(), Duration.ZERO);
  }

  private static void logUnreadable(RaftRequest<?, ?, ?> request, Throwable thrown) {
    LOG.about(request.toString())
        .warn(
            "{} was served, but the client's codec cannot decode its result",
            request,
            LogText.redact(thrown));
  }
}
