package org.raftactors.internal.core;

import java.util.List;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;

/**
 * Tells whether a {@link RaftCore} has room for proposals, and has them evaluated in a {@link
 * Round} before they enter the log.
 */
public final class CoreProposals {

  private final ReplicaState state;
  private final Replica replica;
  private final CoreSteps steps;

  CoreProposals(ReplicaState state, Replica replica, CoreSteps steps) {
    this.state = state;
    this.replica = replica;
    this.steps = steps;
  }

  /**
   * True if commands would be refused if they were proposed now: those need not be looked at.
   *
   * @param length of the next one
   * @param ahead number of commands that are about to be proposed before it
   * @param bytesAhead bytes of these commands together
   * @param now monotonic nanoseconds
   * @return true also if it is too large
   */
  public boolean refuses(int length, int ahead, long bytesAhead, long now) {
    return refuses(length, false, ahead, bytesAhead, now);
  }

  /** The same for a command that may be {@linkplain Proposal#isPromised promised}. */
  public boolean refuses(int length, boolean promised, int ahead, long bytesAhead, long now) {
    state.beginStep(now);
    long sizeAhead = bytesAhead + (long) ahead * LogEntry.OVERHEAD_BYTES;
    return replica.proposals.refuses(
        length, promised, ahead, sizeAhead, replica.transfers.isActive());
  }

  /** {@return nanoseconds after which a proposal that was refused as overloaded may find room} */
  public long retryAfter() {
    return replica.proposals.retryAfter();
  }

  /** {@return true if proposals were admitted that are not in the log yet} */
  public boolean hasGathered() {
    return replica.proposals.hasGathered();
  }

  /** {@return the index at which the log ends once all that was taken is appended} */
  public long lastProposedIndex() {
    return state.log.lastIndex() + replica.proposals.gatheredCount();
  }

  /**
   * The disk has no room for commands. Refuses the proposals that are not in the log yet.
   *
   * @param now monotonic nanoseconds
   */
  public void refuseGatheredForSpace(long now) {
    steps.run(now, () -> replica.proposals.refuseGathered(Refusal.NO_SPACE));
  }

  /** Says whether proposals go through a {@link Round}. Refuses those that have gathered. */
  public void evaluate(boolean evaluates, long now) {
    steps.run(now, () -> replica.proposals.evaluate(evaluates));
  }

  public boolean areEvaluated() {
    return replica.proposals.evaluates();
  }

  /**
   * Takes the answer to {@link Effect.Evaluate}, unless the round has become void.
   *
   * @param records the exactly-once payloads of the first entries; empty if the state machine
   *     cannot serve
   */
  public void evaluated(Round round, List<Payload> records, long now) {
    steps.run(now, () -> replica.evaluated(round, records));
  }

  /**
   * Takes the other answer to {@link Effect.Evaluate}, by which the round has not run. The
   * proposals of callers then wait for {@link #releaseCallers}.
   */
  public void holdCallers(Round round, long now) {
    steps.run(now, () -> replica.proposals.holdCallers(round));
  }

  public void releaseCallers(long now) {
    steps.run(now, replica.proposals::releaseCallers);
  }

  /** {@return the index at which the log ends without the proposals that have gathered} */
  public long lastAppendedIndex() {
    return state.log.lastIndex();
  }

  /** Tells whether a promised proposal was admitted, and is not in the log yet. */
  public boolean waits(Proposal promised) {
    return replica.proposals.waits(promised);
  }

  /** Tells whether this replica leads, and neither hands over nor is sealed. */
  public boolean canInterpose() {
    return state.isLeader()
        && !replica.transfers.isActive()
        && !state.configuration().fence().sealed();
  }

  /**
   * Appends an exactly-once entry that needs no evaluation ahead of all gathered proposals, and
   * voids the open round. Only while {@link #canInterpose} holds.
   */
  public void interpose(Payload hosted, long now) {
    steps.run(now, () -> replica.interpose(hosted));
  }
}
