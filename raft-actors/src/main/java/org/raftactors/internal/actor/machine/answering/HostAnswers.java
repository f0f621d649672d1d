package org.raftactors.internal.actor.machine.answering;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Read;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.StateMachine;
import org.raftactors.StorageFailure;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.actor.machine.MachineTraits;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.commands.apply.Applied;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.once.NotOwned;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.LocalReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers clients with the results of the state machine: the proposers of a batch, and readers. An
 * answer is given only if the shell has not given it already. Belongs to the {@code
 * StateMachineHost}, and nothing here is durable.
 *
 * @param <Q> queries
 * @param <R> results
 */
public final class HostAnswers<Q, R> {

  /**
   * Has the outcome, or else the result that is encoded after the end of the batch. It never has
   * both, because the size of a batch counts each result once.
   */
  private record Prepared<R>(
      Object waiter,
      LogEntry entry,
      @Nullable ProposalResult<?> outcome,
      @Nullable Applied<R> applied) {}

  private static final Logger logger = LoggerFactory.getLogger(HostAnswers.class);

  private static final long NOT_MEASURED = Long.MAX_VALUE;

  private final ThrottledLog repeated = new ThrottledLog(logger);
  private final PartitionId partition;
  private final String label;
  private final Codec<Q> queries;
  private final ResultWriter<R> results;
  private final UnansweredRequests.Progress progress;
  private final ProposalAnswers proposals;
  private final ReadAnswers reads;
  private final boolean completesResults;
  private final ProcessEnvironment process;
  private List<Prepared<R>> prepared = new ArrayList<>();
  private Fence fence = Fence.INITIAL;

  /** The mean size of the results in the last batch whose results were encoded after its end. */
  private int usualBytes;

  /** The thread's allocations at the last result of this batch that waits for its encoding. */
  private long allocatedBefore = NOT_MEASURED;

  public HostAnswers(
      ReplicaBlueprint<?, Q, R> blueprint,
      MachineTraits traits,
      ActorSystem<?> system,
      UnansweredRequests.Progress progress) {
    this.partition = blueprint.spec().partition();
    this.label = blueprint.label();
    this.queries = blueprint.codecs().query();
    this.results = new ResultWriter<>(blueprint.codecs().result(), system, label);
    this.progress = progress;
    this.process = ProcessEnvironment.of(system);
    this.completesResults = traits.completesResults();
    LargeMessages large = LargeMessages.get(system);
    this.reads = new ReadAnswers(large);
    this.proposals = new ProposalAnswers(large);
  }

  /** Sets the fence of the applied state. Proposers of earlier entries are answered before. */
  public void applied(Fence newFence) {
    fence = newFence;
  }

  /**
   * Prepares the answer to a proposer, which waits here until the batch has ended. The result of a
   * plain command is encoded only then if {@code endBatch} may still change it.
   *
   * @return the size of the encoded result, or an estimate if the encoding has to wait
   */
  public long prepare(Object waiter, Applied<R> applied, LogEntry entry) {
    if (completesResults && !(waiter instanceof ExactlyOnceRequest)) {
      prepared.add(new Prepared<>(waiter, entry, null, applied));
      return Math.max(allocatedSinceLastResult(), Math.max(usualBytes, evidentSize(applied)));
    }
    ProposalResult<?> outcome = outcome(waiter, applied, entry);
    prepared.add(new Prepared<>(waiter, entry, outcome, null));
    return encodedSize(outcome);
  }

  /**
   * The codec must not see an incomplete result, but a result cannot hold more new memory than its
   * command has allocated. A batch stays on one thread. Its first result is not measured.
   */
  private long allocatedSinceLastResult() {
    long before = allocatedBefore;
    allocatedBefore = process.allocatedBytes();
    return before == NOT_MEASURED ? 0 : allocatedBefore - before;
  }

  private static int evidentSize(Applied<?> applied) {
    Object result = applied instanceof Applied.Returned<?> returned ? returned.result() : null;
    if (result instanceof String text) {
      return text.length();
    }
    return result instanceof byte[] bytes ? bytes.length : 0;
  }

  /** Returns 0 for a local proposer that takes the object. */
  private static int encodedSize(ProposalResult<?> outcome) {
    return outcome instanceof ProposalResult.Committed<?> committed
            && committed.result() instanceof byte[] encoded
        ? encoded.length
        : 0;
  }

  /**
   * Answers the proposers of a batch that has ended. Answers that the host has taken upon itself
   * are sent, whatever ends this.
   */
  public void tellProposers() {
    try {
      long bytes = 0;
      int encoded = 0;
      for (Prepared<R> answer : prepared) {
        ProposalResult<?> outcome = answer.outcome();
        if (outcome == null) {
          Applied<R> applied = Objects.requireNonNull(answer.applied());
          outcome = outcome(answer.waiter(), applied, answer.entry());
          bytes += encodedSize(outcome);
          encoded++;
        }
        if (!progress.mayAnswer(answer.entry().index())) {
          return; // the replica has ended while a call hung
        }
        proposals.tell(answer.waiter(), outcome);
      }
      if (encoded > 0) {
        usualBytes = (int) (bytes / encoded);
      }
    } finally {
      allocatedBefore = NOT_MEASURED;
      prepared = new ArrayList<>(); // a sleeping replica keeps no buffer
      proposals.flush();
    }
  }

  private ProposalResult<?> outcome(Object waiter, Applied<R> applied, LogEntry entry) {
    if (applied instanceof Applied.Returned<R> returned) {
      return resultOf((WaitingCommand) waiter, returned.result(), entry);
    } else if (applied instanceof Applied.Rejected<R> rejected) {
      return rejected.answer();
    }
    Outcome outcome = Objects.requireNonNull(applied.outcome());
    if (waiter instanceof ExactlyOnceRequest) {
      return new ProposalResult.Committed<>(outcome.encode(), tokenOf(entry.position()));
    }
    return applied instanceof Applied.Refused<R> refused
        ? Applied.Rejected.of(refused.reason()).answer()
        : recordedOutcome(waiter, outcome, entry);
  }

  @SuppressWarnings("NullAway") // A result is null only if R allows it.
  private ProposalResult<?> resultOf(WaitingCommand waiter, @Nullable R result, LogEntry entry) {
    Object value = result;
    if (!(waiter instanceof SingleCommand single) || single.propose().resultEncoded()) {
      try {
        value = results.encode(result, ResultWriter.Kind.COMMAND, waiter.replyTo());
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        // The entry is applied, here as everywhere: nothing is wrong with this replica.
        repeated.error(
            "{} cannot encode the result of entry {}", label, entry.position(), LogText.redact(e));
        return new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST);
      }
    }
    return new ProposalResult.Committed<>(value, tokenOf(entry.position()));
  }

  /** Answers a plain command whose result comes from its record. */
  private ProposalResult<?> recordedOutcome(Object waiter, Outcome outcome, LogEntry entry) {
    byte[] bytes = outcome.result();
    if (bytes != null) {
      try {
        boolean decodes = waiter instanceof SingleCommand one && !one.propose().resultEncoded();
        return new ProposalResult.Committed<>(
            decodes ? results.decode(bytes) : bytes, tokenOf(entry.position()));
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        repeated.error(
            "{} cannot decode the result of entry {}", label, entry.position(), LogText.redact(e));
      }
    }
    return new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST);
  }

  /**
   * Encodes a result of an exactly-once entry, behind so many bytes of others; null if it is lost.
   */
  public byte @Nullable [] encodeToKeep(R result, long bytesBefore, LogEntry entry) {
    try {
      return results.encodeToKeep(result, bytesBefore);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      repeated.error(
          "{} cannot encode the result of entry {}", label, entry.position(), LogText.redact(e));
      return null;
    }
  }

  private Token tokenOf(LogPosition position) {
    return new Token(partition, fence.generation(), position.term(), position.index());
  }

  /** Answers a read. */
  public void tellReader(Read read, Object result) {
    if (progress.mayAnswerRead()) {
      reads.tell(read, result);
    }
  }

  /**
   * Leaves the answer to a read to the caller, who may give it later. The replica counts the read
   * as answered, so it takes no place and is no sign of trouble.
   *
   * @return the token for the answer; null if the read has been rejected instead
   */
  public @Nullable Token takeOver(Read read, LogPosition position) {
    if (!fence.admits(read.generation())) {
      tellReader(read, Fencing.refusal(read, partition, fence, label, repeated));
      return null;
    }
    return progress.mayAnswerRead() ? tokenOf(position) : null;
  }

  /**
   * Has the state machine answer a query. A query is not in the log and changes nothing: one that
   * makes no sense, or that the state machine cannot answer, harms its sender alone. It would
   * otherwise stop one replica after the other, as its sender tries them.
   *
   * @param read the query
   * @param machine answers it
   * @param post answers it instead, if it is a {@link Packet}; null if there are no letters
   * @param position of the last entry that the state machine has applied
   * @param notOwned describes a key that the state machine has refused
   * @return a {@link ReadResult}, or a {@link org.raftactors.WrongGeneration}
   * @throws StorageFailure if the state machine does; the reader has been sent to another replica
   */
  public Object query(
      Read read,
      StateMachine<?, Q, R> machine,
      @Nullable Post post,
      LogPosition position,
      Function<KeyNotOwnedException, NotOwned> notOwned) {
    if (!fence.admits(read.generation())) {
      return Fencing.refusal(read, partition, fence, label, repeated);
    }
    if (reads.lacksRoom(read)) {
      return ReadAnswers.NO_ROOM;
    }
    boolean decoded = false;
    try {
      Payload payload = read.query();
      if (Packet.isQuery(payload.bytes(), payload.offset(), payload.length())) {
        Packet asked = Packet.decode(payload.bytes(), payload.offset(), payload.length());
        Packet answer =
            new Packet(Packet.Kind.ANSWER, post == null ? List.of() : post.query(asked));
        boolean isLocal = LocalReader.decodesWith(read.replyTo(), RowPage.PACKETS);
        return new ReadResult.Answered<>(isLocal ? answer : answer.encode(), tokenOf(position));
      }
      Q query = CodecCalls.decode(queries, payload.bytes(), payload.offset(), payload.length());
      decoded = true;
      return new ReadResult.Answered<>(query(machine, query, read), tokenOf(position));
    } catch (KeyNotOwnedException e) {
      return new Applied.Rejected<>(notOwned.apply(e)).answer().asReadResult();
    } catch (ResultWriter.TooLarge e) {
      repeated.warn("{} cannot answer a query at {}: {}", label, position, e.getMessage());
      return CoreAnswers.refused(RejectCause.ANSWER_TOO_LARGE, Duration.ZERO);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      StorageFailure ofStorage = ApplicationFailures.storageFailureIn(e);
      if (ofStorage != null) {
        tellReader(read, CoreAnswers.refused(RejectCause.REPLICA_RESTARTING, Duration.ZERO));
        throw ofStorage;
      }
      repeated.warn("{} cannot answer a query at {}", label, position, LogText.redact(e));
      // Another replica may have a release that reads the query, but it has the same state.
      return decoded
          ? failed(RejectCause.QUERY_FAILED, CoreAnswers.NEVER_AGAIN, e)
          : failed(RejectCause.QUERY_UNREADABLE, Duration.ZERO, e);
    }
  }

  /** Tells the reader the class, the field and the remedy if a codec has refused a value. */
  private static ReadResult<?> failed(RejectCause cause, Duration retryAfter, Throwable thrown) {
    return CodecException.adviceIn(thrown)
        .map(CodecException::withSimpleNames)
        .<ReadResult<?>>map(it -> ReadResult.Rejected.of(cause, it, Optional.empty(), retryAfter))
        .orElseGet(() -> CoreAnswers.refused(cause, retryAfter));
  }

  @SuppressWarnings("NullAway") // null is allowed if the result codec supports it
  private Object query(StateMachine<?, Q, R> machine, Q query, Read read) {
    progress.otherCall(true);
    try {
      R result = machine.query(query);
      return read.resultEncoded() ? results.answer(result, read.replyTo()) : result;
    } finally {
      progress.otherCall(false);
    }
  }
}
