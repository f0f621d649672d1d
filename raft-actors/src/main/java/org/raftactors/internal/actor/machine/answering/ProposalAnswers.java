package org.raftactors.internal.actor.machine.answering;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Committed;
import org.raftactors.Propose;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.UnknownReason;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.network.remoting.LargeMessages;

/**
 * Tells proposers their outcomes: whoever proposed alone at once, and those of a batch together, as
 * many as follow on each other and surely fit one message. Belongs to one thread, which flushes at
 * the end of what it is doing, also if that fails: what was told here counts as answered.
 */
public final class ProposalAnswers {

  /** Artery's frames have 32 KiB at the least. One result that is larger goes alone. */
  static final StepBound MAX_BYTES = new StepBound("bytes in an answer to a batch", 24 << 10, 1);

  private static final int BYTES_BESIDES_RESULT = 64;

  /** Each refusal has a detail of its own, and one message carries at most eight details. */
  private static final int BYTES_OF_REFUSAL = MAX_BYTES.usual() / 8;

  private static final ProposalResult<byte[]> LOST =
      new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST);

  private final @Nullable LargeMessages large;
  private @Nullable PartOfBatch first;
  private List<ProposalResult<byte[]>> results = new ArrayList<>();
  private long bytes;

  /** For outcomes without a result. */
  public ProposalAnswers() {
    this.large = null;
  }

  /** For all outcomes. */
  ProposalAnswers(LargeMessages large) {
    this.large = large;
  }

  /**
   * Tells one outcome, or keeps it until the next flush.
   *
   * @param waiter a {@link Propose} or {@link WaitingCommand}
   * @param result its outcome, with an encoded result for the latter
   */
  @SuppressWarnings("unchecked") // a batch expects encoded results
  public void tell(Object waiter, ProposalResult<?> result) {
    if (large != null
        && result instanceof Committed<?> committed
        && committed.result() instanceof byte[] encoded
        && waiter instanceof WaitingCommand command
        && large.needsParts(command.replyTo(), encoded.length)) {
      flush();
      large.answerCommand(
          command.replyTo().unsafeUpcast(),
          alone(command, (ProposalResult<byte[]>) result),
          encoded.length,
          alone(command, LOST));
    } else if (waiter instanceof Propose propose) {
      CoreAnswers.tell(propose.replyTo(), result);
    } else if (waiter instanceof SingleCommand single) {
      if (!offer(single, result, sizeOf(result))) {
        CoreAnswers.tell(single.replyTo(), LOST);
      }
    } else {
      add((PartOfBatch) waiter, (ProposalResult<byte[]>) result);
    }
  }

  private static Object alone(WaitingCommand command, ProposalResult<byte[]> result) {
    return command instanceof PartOfBatch part ? part.answer(List.of(result)) : result;
  }

  private void add(PartOfBatch command, ProposalResult<byte[]> result) {
    long size = BYTES_BESIDES_RESULT + sizeOf(result);
    if (result instanceof Rejection no
        && (large != null || no.cause().equals(RejectCause.KEY_NOT_OWNED))) {
      size += BYTES_OF_REFUSAL;
    }
    if (!isNext(command) || size > MAX_BYTES.get() - bytes) {
      flush();
      first = command;
    }
    results.add(result);
    bytes += size;
  }

  @SuppressWarnings("ReferenceEquality") // ids are unique to their proposer only
  private boolean isNext(PartOfBatch command) {
    return first != null
        && command.batch() == first.batch()
        && command.place() == first.place() + results.size();
  }

  /** Tells what was kept. */
  public void flush() {
    PartOfBatch of = first;
    if (of != null) {
      List<ProposalResult<byte[]>> told = results;
      first = null;
      results = new ArrayList<>();
      bytes = 0;
      long size = 0;
      for (ProposalResult<byte[]> result : told) {
        size += sizeOf(result);
      }
      // An exactly-once request is sent again if its answer is missing, and then gets its kept
      // result.
      if (!offer(of, of.answer(told), size) && !(of instanceof ExactlyOnceRequest)) {
        var lost = told.stream().map(result -> result instanceof Committed<?> ? LOST : result);
        CoreAnswers.tell(of.replyTo(), of.answer(lost.toList()));
      }
    }
  }

  /** Sends an answer, and returns false instead if the network has no room for its results. */
  private boolean offer(WaitingCommand to, Object answer, long resultBytes) {
    if (large == null) {
      CoreAnswers.tell(to.replyTo(), answer);
      return true;
    }
    return large.offerResults(to.replyTo().unsafeUpcast(), answer, resultBytes);
  }

  private static long sizeOf(ProposalResult<?> result) {
    return result instanceof Committed<?> committed && committed.result() instanceof byte[] encoded
        ? encoded.length
        : 0;
  }
}
