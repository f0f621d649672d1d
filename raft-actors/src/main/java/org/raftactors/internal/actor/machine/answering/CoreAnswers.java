package org.raftactors.internal.actor.machine.answering;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.ChangeMembers;
import org.raftactors.Describe;
import org.raftactors.MembersResult;
import org.raftactors.PartitionSettings;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.TransferLeadership;
import org.raftactors.TransferOutcome;
import org.raftactors.UnknownReason;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.archive.CopiedLog;
import org.raftactors.internal.commands.archive.CopyLog;
import org.raftactors.internal.commands.history.ReadHistory;
import org.raftactors.internal.commands.snapshot.PurgeLog;
import org.raftactors.internal.commands.snapshot.Reservation;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.core.Refusal;
import org.raftactors.internal.core.Uncertainty;
import org.raftactors.internal.network.remoting.PatientTransfer;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.requests.Reshape;
import org.raftactors.internal.support.requests.ReshapeResult;

/** Turns what the core says about a request into the answer that its sender gets. */
public final class CoreAnswers {

  /**
   * The pause of an {@code UNAVAILABLE} that no retry can end. It exceeds every deadline of a
   * client, so programs that know only the reason do not retry either.
   */
  public static final Duration NEVER_AGAIN = Duration.ofDays(1);

  private final Duration soon;
  private final Duration afterElection;
  private final long afterOverloadedRead;

  public CoreAnswers(PartitionSettings settings) {
    this.soon = Duration.ofNanos(settings.core().heartbeatInterval());
    this.afterElection = Duration.ofNanos(settings.core().electionTimeoutMin());
    this.afterOverloadedRead =
        Math.clamp(settings.core().maxQueueTime() / 2, 1_000_000, 1_000_000_000);
  }

  /** Wait before a retry that may need an election first. */
  public Duration afterElection() {
    return afterElection;
  }

  /**
   * Answers for a replica that does not run. What peers say is dropped: they will say it again.
   *
   * @param message any message
   * @param cause cause of the refusal
   * @param retryAfter when to try again
   * @param status the answer to a question for it
   */
  public static void whileWithout(
      RaftPartition.Command message,
      RejectCause cause,
      Duration retryAfter,
      Supplier<PartitionStatus> status) {
    if (message instanceof Describe describe) {
      describe.replyTo().tell(status.get());
    } else {
      refuse(message, cause, retryAfter, () -> status.get().detail());
    }
  }

  /**
   * Refuses a request, if it is one that can be refused.
   *
   * @param message any message
   * @param cause cause of the refusal
   * @param retryAfter when to try again
   * @param detail the same in words
   */
  public static void refuse(
      RaftPartition.Command message,
      RejectCause cause,
      Duration retryAfter,
      Supplier<String> detail) {
    if (message instanceof Propose propose) {
      tell(propose.replyTo(), rejected(cause, null, retryAfter));
    } else if (message instanceof ProposeBatch batch) {
      rejectAll(batch, rejected(cause, null, retryAfter));
    } else if (message instanceof ProposeExactlyOnce hosted) {
      rejectAll(hosted, rejected(cause, null, retryAfter));
    } else if (message instanceof Read read) {
      reject(read, cause, null, retryAfter);
    } else if (message instanceof TransferLeadership transfer) {
      transferEnded(transfer, TransferOutcome.NOT_LEADER);
    } else if (message instanceof PatientTransfer patient) {
      transferEnded(patient.request(), TransferOutcome.NOT_LEADER);
    } else if (message instanceof ChangeMembers change) {
      change.replyTo().tell(new MembersResult.NotLeader(Optional.empty()));
    } else if (message instanceof Reshape reshape) {
      reshape.replyTo().tell(new ReshapeResult.NotLeader(Optional.empty()));
    } else if (message instanceof TakeSnapshot request) {
      SnapshotResult.Reason why =
          cause.reason() == RejectReason.RESTORING
              ? SnapshotResult.Reason.RESTORING
              : SnapshotResult.Reason.UNAVAILABLE;
      notTaken(request, why, detail.get());
    } else if (message instanceof Reservation reservation) {
      refuse(TakeSnapshot.asItIs(reservation.replyTo()), cause, retryAfter, detail);
    } else if (message instanceof PurgeLog request) {
      request.replyTo().tell("the replica does not run: " + detail.get());
    } else if (message instanceof FollowLog follow) {
      follow.refuse();
    } else if (message instanceof ReadHistory history) {
      history.refuse("does not run: " + detail.get());
    } else if (message instanceof CopyLog copy) {
      copy.replyTo().tell(CopiedLog.NOT_NOW);
    }
  }

  /** The disk of this leader is full: nothing has happened, and later it may. */
  public ProposalResult<byte[]> noSpace() {
    return rejected(RejectCause.NO_SPACE, null, afterElection);
  }

  /** Rejects a proposal that must not enter the log, now or later. */
  public static ProposalResult<byte[]> forGood(RejectCause cause) {
    return rejected(cause, null, Duration.ZERO);
  }

  /** A proposal that the core has refused; {@code untilRoom} is its estimate in nanoseconds. */
  public ProposalResult<byte[]> rejected(
      Refusal refusal, @Nullable ReplicaId leader, long untilRoom) {
    return rejected(causeOf(refusal), leader, waitAfter(refusal, leader, untilRoom));
  }

  /** The answer of a leader that gives its leadership up because its state machine cannot serve. */
  public ProposalResult.Rejected<byte[]> withoutMachine(@Nullable ReplicaId leader) {
    return rejected(RejectCause.STATE_MACHINE_UNAVAILABLE, leader, soon);
  }

  /** The answer to a read that has waited too long, or would. */
  public ReadResult<?> overloaded() {
    return refused(RejectCause.OVERLOADED, Duration.ofNanos(afterOverloadedRead));
  }

  public void reject(Read read, Refusal refusal, @Nullable ReplicaId leader) {
    // The core does not look at the size of a read, only at whether its token is too far ahead.
    RejectCause cause = refusal == Refusal.TOO_LARGE ? RejectCause.FOREIGN_TOKEN : causeOf(refusal);
    reject(read, cause, leader, waitAfter(refusal, leader, afterOverloadedRead));
  }

  public static ProposalResult.Rejected<byte[]> rejected(
      RejectCause cause, @Nullable ReplicaId leader, Duration retryAfter) {
    return ProposalResult.Rejected.of(
        cause, cause.description(), Optional.ofNullable(leader), retryAfter);
  }

  /** All commands of a batch have the same outcome. */
  public static void rejectAll(ProposeBatch batch, ProposalResult<byte[]> result) {
    ProposalAnswers answers = new ProposalAnswers();
    for (int i = 0; i < batch.commands().size(); i++) {
      answers.tell(new BatchedCommand(batch, i, null), result);
    }
    answers.flush();
  }

  public static void rejectAll(ProposeExactlyOnce batch, ProposalResult<byte[]> result) {
    ProposalAnswers answers = new ProposalAnswers();
    for (int i = 0; i < batch.requests().size(); i++) {
      answers.tell(new ExactlyOnceRequest(batch, i, null), result);
    }
    answers.flush();
  }

  public static <T> ReadResult<T> refused(RejectCause cause, Duration retryAfter) {
    return ReadResult.Rejected.of(cause, retryAfter);
  }

  public static void reject(
      Read read, RejectCause cause, @Nullable ReplicaId leader, Duration retryAfter) {
    tell(
        read.replyTo(),
        ReadResult.Rejected.of(
            cause, cause.description(), Optional.ofNullable(leader), retryAfter));
  }

  public static void reject(TakeSnapshot request, Refusal refusal) {
    SnapshotResult.Reason reason =
        switch (refusal) {
          case NOT_LEADER -> SnapshotResult.Reason.NO_LEADER;
          case OVERLOADED, TOO_LARGE -> SnapshotResult.Reason.OVERLOADED;
          case TRANSFERRING, STORAGE_STALLED, NO_SPACE, CLOCK_LEAPT, EXPIRED, FENCED, STOPPED ->
              SnapshotResult.Reason.UNAVAILABLE;
        };
    notTaken(request, reason, "what it must include was not confirmed: " + refusal);
  }

  public static void notTaken(TakeSnapshot request, SnapshotResult.Reason reason, String detail) {
    request.replyTo().tell(new SnapshotResult.NotTaken(reason, detail));
  }

  public static ProposalResult<byte[]> unknown(Uncertainty uncertainty) {
    return new ProposalResult.Unknown<>(reasonOf(uncertainty));
  }

  public static void transferEnded(TransferLeadership request, TransferOutcome outcome) {
    request.replyTo().tell(outcome);
  }

  /** Sends an answer. The request fixes its type, which the compiler cannot check. */
  @SuppressWarnings("unchecked")
  public static void tell(ActorRef<?> replyTo, Object answer) {
    ((ActorRef<Object>) replyTo).tell(answer);
  }

  private Duration waitAfter(Refusal refusal, @Nullable ReplicaId leader, long untilRoom) {
    return switch (refusal) {
      case NOT_LEADER -> leader != null ? Duration.ZERO : soon;
      case OVERLOADED -> Duration.ofNanos(untilRoom);
      case TRANSFERRING -> soon;
      case FENCED -> Fencing.RETRY_AFTER;
      case TOO_LARGE, EXPIRED -> Duration.ZERO;
      case STORAGE_STALLED, NO_SPACE, CLOCK_LEAPT, STOPPED -> afterElection;
    };
  }

  /** Number of proposals or reads in a message. */
  public static int requestsIn(RaftPartition.Command message) {
    if (message instanceof ProposeBatch batch) {
      return batch.commands().size();
    } else if (message instanceof ProposeExactlyOnce hosted) {
      return hosted.requests().size();
    }
    return message instanceof Propose || message instanceof Read ? 1 : 0;
  }

  /** Returns who gets the answer to a client's request, or null for any other message. */
  public static @Nullable ActorRef<?> askerOf(RaftPartition.Command message) {
    if (message instanceof ProposeBatch batch) {
      return batch.replyTo();
    } else if (message instanceof ProposeExactlyOnce hosted) {
      return hosted.replyTo();
    } else if (message instanceof Propose propose) {
      return propose.replyTo();
    } else if (message instanceof Read read) {
      return read.replyTo();
    } else if (message instanceof FollowLog follow) {
      return follow.replyTo();
    }
    return message instanceof Describe describe ? describe.replyTo() : null;
  }

  public static RejectReason reasonOf(Refusal refusal) {
    return causeOf(refusal).reason();
  }

  private static RejectCause causeOf(Refusal refusal) {
    return switch (refusal) {
      case NOT_LEADER -> RejectCause.NOT_LEADER;
      case OVERLOADED -> RejectCause.OVERLOADED;
      case TOO_LARGE -> RejectCause.COMMAND_TOO_LARGE;
      case TRANSFERRING -> RejectCause.LEADER_TRANSFER;
      case STORAGE_STALLED -> RejectCause.STORAGE_STALLED;
      case NO_SPACE -> RejectCause.NO_SPACE;
      case CLOCK_LEAPT -> RejectCause.CLOCK_LEAPT;
      case EXPIRED -> RejectCause.REQUEST_EXPIRED;
      case FENCED -> RejectCause.RESHAPING;
      case STOPPED -> RejectCause.REPLICA_STOPPED;
    };
  }

  private static UnknownReason reasonOf(Uncertainty uncertainty) {
    return switch (uncertainty) {
      case LEADERSHIP_LOST -> UnknownReason.LEADERSHIP_LOST;
      case SUPERSEDED -> UnknownReason.SUPERSEDED;
      case STOPPED -> UnknownReason.STOPPED;
      case APPLIED_BY_SNAPSHOT -> UnknownReason.RESULT_LOST;
    };
  }
}
