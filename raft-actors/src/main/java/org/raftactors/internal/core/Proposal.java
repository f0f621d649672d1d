package org.raftactors.internal.core;

import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Fence;

/**
 * A command that wants to become a log entry, and who waits for its outcome.
 *
 * @param payload the encoded command
 * @param waiter opaque to the core; handed back exactly once, with the outcome or with the entry to
 *     apply
 * @param kind of the entry
 * @param generation of the key range that it was routed by, or {@link Fence#UNFENCED}
 * @param fromMillis the earliest time that its entry may have
 * @param untilMillis its entry must have an earlier time than this
 * @param isPromised true for work that earlier commands have promised, such as a message or a due
 *     command. It goes before the commands of callers
 */
public record Proposal(
    Payload payload,
    Object waiter,
    EntryKind kind,
    long generation,
    long fromMillis,
    long untilMillis,
    boolean isPromised) {

  /** A caller's proposal whose entry may have any time. */
  public Proposal(Payload payload, Object waiter, EntryKind kind, long generation) {
    this(payload, waiter, kind, generation, Long.MIN_VALUE, Long.MAX_VALUE, false);
  }

  /** Makes a promised exactly-once proposal, whose entry may have any time. */
  public static Proposal promised(Payload payload, Object waiter, long generation) {
    return new Proposal(
        payload, waiter, EntryKind.HOSTED, generation, Long.MIN_VALUE, Long.MAX_VALUE, true);
  }

  /**
   * A plain command.
   *
   * @param payload the encoded command
   * @param waiter gets the outcome
   */
  public Proposal(Payload payload, Object waiter) {
    this(payload, waiter, EntryKind.COMMAND, Fence.UNFENCED);
  }

  boolean allows(long timestampMillis) {
    return fromMillis <= timestampMillis && timestampMillis < untilMillis;
  }
}
