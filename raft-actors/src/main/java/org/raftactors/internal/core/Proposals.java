package org.raftactors.internal.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.reshape.AttachmentFormat;
import org.raftactors.internal.core.reshape.FenceChange;
import org.raftactors.internal.core.step.StepBound;

/**
 * The leader's intake: admits or refuses, gathers, and turns what gathered into one batch of
 * entries. Adaptive: a batch is formed at the end of a drain of the mailbox while fewer than so
 * many are uncommitted, one by default, so that a lone request never waits; else what comes gathers
 * until one of them commits or there is enough for another, which leaves with the next write.
 * Whatever was refused has left no trace. A leader with a full disk refuses proposals earlier, in
 * {@code ProposalIntake}.
 *
 * <p>A leader that records outcomes turns what gathered into a {@link Round} first. {@linkplain
 * Proposal#isPromised Promised} proposals go first there, so the callers that wait are no reason to
 * refuse them.
 *
 * <p>While the log time {@linkplain LogClock#mayLeap may be about to leap}, a deadline that is
 * counted from it would come early. A round shows which commands use that time, so only they are
 * refused, with those behind them. Without rounds, all proposals are refused.
 */
final class Proposals {

  /** So much is a batch of its own, even if an earlier one is not committed. */
  static final StepBound FULL_BATCH_BYTES =
      new StepBound("bytes of a full batch of proposals", 64 << 10, 1);

  /** A batch that is not committed, and the time at which its first command was admitted. */
  private record OpenBatch(long lastIndex, int commands, long since) {}

  private final ReplicaState state;
  private final ApplyPipeline applying;

  private List<Gathered> gathered = new ArrayList<>();
  private long gatheredBytes;
  private int gatheredPromised;
  private long appliedAt = Long.MIN_VALUE;

  private final ArrayDeque<OpenBatch> openBatches = new ArrayDeque<>();
  private ProposalQueue queue;

  /** Null unless the state machine evaluates proposals. */
  private @Nullable Rounds rounds;

  /** True if the state machine is known to count nothing from the log time. */
  boolean isTimeless;

  Proposals(ReplicaState state, ApplyPipeline applying) {
    this.state = state;
    this.applying = applying;
    this.queue = new ProposalQueue(state.settings.maxQueueTime());
  }

  /**
   * The intake has checked the gathered proposals only for the present mode, so they are refused.
   */
  void evaluate(boolean evaluates) {
    refuseGathered(Refusal.TRANSFERRING);
    rounds = evaluates ? new Rounds() : null;
  }

  boolean evaluates() {
    return rounds != null;
  }

  int gatheredCount() {
    return gathered.size();
  }

  @SuppressWarnings("ReferenceEquality") // Two proposals may be equal.
  boolean waits(Proposal promised) {
    return gatheredPromised > 0 && gathered.stream().anyMatch(each -> each.proposal == promised);
  }

  long uncommittedBytes() {
    return gatheredBytes + state.log.bytesBetween(state.commitIndex(), state.log.lastIndex());
  }

  /** Age of the oldest batch that is not committed, 0 if there is none. */
  long commitWait() {
    return openBatches.isEmpty() ? 0 : state.now() - openBatches.getFirst().since();
  }

  boolean hasGathered() {
    return !gathered.isEmpty();
  }

  /** Returns whether what gathered should leave now rather than with the next write. */
  boolean mayFormEarly() {
    if (rounds != null) {
      return (rounds.holdsCallers ? gatheredPromised > 0 : hasGathered())
          && !rounds.isOpen()
          && applying.handedIndex() == state.log.lastIndex();
    }
    return hasGathered() && openBatches.size() < state.settings.maxUncommittedBatches();
  }

  /** Returns whether what gathered should leave with the next write. */
  boolean mayForm() {
    return mayFormEarly() || (rounds == null && gatheredBytes >= FULL_BATCH_BYTES.get());
  }

  void propose(Proposal proposal, boolean transferring) {
    take(proposal, refusal(proposal, transferring));
  }

  /** Takes them in order: none overtakes one that may be proposed again. */
  void proposeAll(List<Proposal> together, boolean transferring) {
    Refusal mayPass = null;
    for (Proposal proposal : together) {
      Refusal refusal = mayPass != null ? mayPass : refusal(proposal, transferring);
      take(proposal, refusal);
      if (refusal != Refusal.TOO_LARGE) {
        mayPass = refusal;
      }
    }
  }

  /**
   * The same for a command that nobody has looked at, behind some that are about to be proposed.
   */
  boolean refuses(int length, boolean promised, int ahead, long bytesAhead, boolean transferring) {
    return state.configuration().fence().sealed()
        || refusal(length, promised, ahead, bytesAhead, transferring) != null;
  }

  private void take(Proposal proposal, @Nullable Refusal refusal) {
    if (refusal != null) {
      reject(proposal, refusal);
    } else {
      gathered.add(new Gathered(proposal, state.now()));
      gatheredPromised += proposal.isPromised() ? 1 : 0;
      gatheredBytes += size(proposal.payload().length());
    }
  }

  private @Nullable Refusal refusal(Proposal proposal, boolean transferring) {
    if (state.isLeader() && !state.configuration().fence().admits(proposal.generation())) {
      return Refusal.FENCED;
    }
    int length = proposal.payload().length();
    if (proposal.kind() == EntryKind.HOSTED) {
      // The shell checks what clients send. A timer or ticket was admitted by the limit of its day.
      length = Math.min(length, state.settings.maxEntryBytes());
    }
    return refusal(length, proposal.isPromised(), 0, 0, transferring);
  }

  private @Nullable Refusal refusal(
      int length, boolean promised, int ahead, long bytesAhead, boolean transferring) {
    if (length > state.settings.maxEntryBytes()) {
      return Refusal.TOO_LARGE;
    }
    if (!state.isLeader()) {
      return Refusal.NOT_LEADER;
    }
    if (state.isStorageSlow()) {
      return Refusal.STORAGE_STALLED;
    }
    if (transferring) {
      return Refusal.TRANSFERRING;
    }
    if (!state.canServe()) {
      return state.refusalWithoutMachine();
    }
    long underWay = bytesAhead + uncommittedBytes();
    // A promised entry may exceed the bound, or the small commands of callers could keep it out.
    long needed = underWay + (promised ? 0 : size(length));
    boolean overloaded =
        (underWay > 0 && needed > state.maxUncommittedBytes())
            || applying.backlogBytes() > state.maxApplyBacklogBytes();
    int before = promised && rounds != null ? gatheredPromised : gathered.size();
    return overloaded || queue.isFull(before + ahead, state.now()) ? Refusal.OVERLOADED : null;
  }

  /**
   * Turns everything that gathered into entries, or begins a round. Returns true if it has
   * appended.
   */
  boolean formBatch() {
    if (gathered.isEmpty()) {
      return false;
    }
    long timestamp = state.nextTimestamp();
    refuseExpired(timestamp);
    if (gathered.isEmpty()) {
      return false;
    }
    boolean timeMayLeap = !isTimeless && state.clock.mayLeap(state.configuration(), state.now());
    if (timeMayLeap && rounds == null) {
      refuseGathered(Refusal.CLOCK_LEAPT);
      return false;
    }
    if (rounds != null && gatheredPromised > 0) {
      rounds.order(gathered);
    }
    long index = state.log.lastIndex();
    int count =
        rounds == null ? gathered.size() : Math.min(gathered.size(), Rounds.MOST_ENTRIES.get());
    List<LogEntry> entries = new ArrayList<>(count);
    for (Gathered each : gathered.subList(0, count)) {
      Proposal proposal = each.proposal;
      LogEntry entry =
          new LogEntry(++index, state.term(), timestamp, proposal.kind(), proposal.payload());
      entries.add(entry);
    }
    if (rounds != null) {
      Round round = rounds.begin(entries, gathered, state.maxUncommittedBytes(), timeMayLeap);
      state.effect(new Effect.Evaluate(round));
      return false;
    }
    appendGathered(entries, gathered.getFirst().admittedAt, state.now());
    return true;
  }

  /** Runs whenever entries get their time, so also after a void round. */
  private void refuseExpired(long timestamp) {
    gathered.removeIf(
        each -> {
          boolean isExpired = !each.proposal.allows(timestamp);
          if (isExpired) {
            uncount(each.proposal);
            reject(each.proposal, Refusal.EXPIRED);
          }
          return isExpired;
        });
  }

  private void uncount(Proposal proposal) {
    gatheredBytes -= size(proposal.payload().length());
    gatheredPromised -= proposal.isPromised() ? 1 : 0;
  }

  /** Appends the records of the open round. Returns true if it has appended. */
  boolean evaluated(Round round, List<Payload> records) {
    if (rounds == null || !rounds.isOpen(round)) {
      return false;
    } else if (records.isEmpty()) {
      refuseGathered(round.timeMayLeap() ? Refusal.CLOCK_LEAPT : state.refusalWithoutMachine());
      return false;
    }
    List<LogEntry> entries = new ArrayList<>(records.size());
    for (Payload record : records) {
      LogEntry asked = round.entries().get(entries.size());
      entries.add(
          new LogEntry(
              asked.index(), asked.term(), asked.timestampMillis(), EntryKind.HOSTED, record));
    }
    // The time for which callers were held counts towards their wait, and lowers the rate.
    long since = round.firstAdmittedAt();
    appendGathered(entries, since, Math.max(since, appliedAt));
    rounds.end(entries.size() <= round.promised() && gathered.size() > gatheredPromised);
    if (round.timeMayLeap() && entries.size() < round.entries().size()) {
      refuseGathered(Refusal.CLOCK_LEAPT);
    }
    return true;
  }

  /** Holds the callers of the open round, which has run no command. */
  void holdCallers(Round round) {
    if (rounds != null && rounds.isOpen(round)) {
      rounds.end(true);
      rounds.holdsCallers = true;
      queue.held(round.firstAdmittedAt(), state.now());
    }
  }

  void releaseCallers() {
    if (rounds != null) {
      rounds.holdsCallers = false;
    }
  }

  /**
   * Appends the entries of the first gathered proposals.
   *
   * @param since when the longest wait has begun
   * @param begunAt when work on them has begun
   */
  private void appendGathered(List<LogEntry> entries, long since, long begunAt) {
    for (int i = 0; i < entries.size(); i++) {
      Proposal proposal = gathered.get(i).proposal;
      applying.await(entries.get(i), proposal.waiter());
      uncount(proposal);
    }
    state.log.append(entries);
    long index = state.log.lastIndex();
    openBatches.add(new OpenBatch(index, entries.size(), gathered.getFirst().admittedAt));
    queue.appended(index, entries.size(), since, begunAt);
    gathered = new ArrayList<>(gathered.subList(entries.size(), gathered.size()));
  }

  /** The first entry of a term, through which everything before it commits (Raft 8). */
  LogEntry appendNoOp() {
    return append(EntryKind.NO_OP, Payload.EMPTY);
  }

  /** Appends an entry of the leader itself, for which nobody waits. */
  void appendExactlyOnceEntry(Payload payload) {
    append(EntryKind.HOSTED, payload);
  }

  /** Members from the new entry on. */
  void appendConfiguration(Configuration configuration) {
    append(EntryKind.CONFIGURATION, Payload.of(ConfigurationFormat.writeEntry(configuration)));
  }

  /** Appends a fence. Commands that gathered were admitted by the one before, so they go first. */
  void appendFence(FenceChange change) {
    if (rounds != null) {
      refuseGathered(Refusal.FENCED); // A fence does not wait for rounds.
    }
    formBatch(); // under the old fence
    Configuration fenced = state.configuration().withFence(change.fence());
    byte[] attachment = AttachmentFormat.write(change.attachment().orElse(null));
    append(EntryKind.CONFIGURATION, Payload.of(ConfigurationFormat.writeEntry(fenced, attachment)));
  }

  private LogEntry append(EntryKind kind, Payload payload) {
    if (rounds != null) {
      rounds.cancel();
    }
    LogEntry entry =
        new LogEntry(state.log.lastIndex() + 1, state.term(), state.nextTimestamp(), kind, payload);
    state.log.append(List.of(entry));
    applying.awaitNobody(entry);
    openBatches.add(new OpenBatch(entry.index(), 0, state.now()));
    return entry;
  }

  void committed(long index) {
    while (!openBatches.isEmpty() && openBatches.getFirst().lastIndex() <= index) {
      OpenBatch batch = openBatches.removeFirst();
      if (batch.commands() > 0) {
        state.observer().committed(batch.commands(), state.now() - batch.since());
      }
    }
  }

  void applied(long index) {
    appliedAt = state.now();
    queue.applied(index, appliedAt);
  }

  /** The pause that a refusal as overloaded suggests, in nanoseconds. */
  long retryAfter() {
    return queue.retryAfter(gathered.size(), state.now());
  }

  /** Leadership is lost or the replica stops: what was not appended yet never will be. */
  void abandon(Refusal refusal) {
    openBatches.clear();
    queue = new ProposalQueue(state.settings.maxQueueTime());
    refuseGathered(refusal);
  }

  /** Refuses all that was not appended yet. */
  void refuseGathered(Refusal refusal) {
    if (rounds != null) {
      rounds.end(false);
    }
    List<Gathered> refused = gathered;
    gathered = new ArrayList<>();
    gatheredBytes = 0;
    gatheredPromised = 0;
    refused.forEach(each -> reject(each.proposal, refusal));
  }

  private void reject(Proposal proposal, Refusal refusal) {
    state.effect(new Effect.RejectProposal(proposal.waiter(), refusal, state.leader()));
  }

  private static long size(int length) {
    return length + (long) LogEntry.OVERHEAD_BYTES;
  }
}
