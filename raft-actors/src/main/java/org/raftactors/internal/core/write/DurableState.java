package org.raftactors.internal.core.write;

import java.util.Objects;
import org.raftactors.internal.core.invariant.Invariant;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.log.TermRanges;
import org.raftactors.internal.core.membership.Configurations;

/**
 * The sum of the journal's events, without the entries themselves. The event handler advances it,
 * live and in recovery alike; a replica that restarts begins with exactly this.
 *
 * @param hardState term and vote
 * @param base position and configuration that the log stands on
 * @param terms the term of every index
 * @param configurations configurations of the base and of the entries above it
 * @param sequence map from log indexes to sequence numbers of the journal
 * @param commitHint the highest commit index that any event named
 * @param lastTimestampMillis the timestamp of the last entry that was ever written, 0 before the
 *     first
 * @param writtenBytes payload bytes of all events so far
 * @param firstExactlyOnceIndex a base below it has no exactly-once state; 0 if no base of this log
 *     has any
 * @param lastExactlyOnceIndex no exactly-once entry of the log is above it; 0 if the log has none
 * @param writeMark the last mark that an event had
 */
public record DurableState(
    HardState hardState,
    SnapshotBase base,
    TermRanges terms,
    Configurations configurations,
    SequenceIndex sequence,
    long commitHint,
    long lastTimestampMillis,
    long writtenBytes,
    long firstExactlyOnceIndex,
    long lastExactlyOnceIndex,
    WriteMark writeMark) {

  /**
   * The state before the first event. Of a partition that begins with the state of another one, the
   * term is that of the last entry there, in which nobody has voted: whoever is elected begins a
   * later one.
   *
   * @param base position and configuration that the log stands on
   * @return a state with an empty log
   */
  public static DurableState initial(SnapshotBase base) {
    return new DurableState(
        new HardState(base.position().term(), null),
        base,
        TermRanges.startingAt(base.position()),
        base.configurations(),
        SequenceIndex.empty(),
        base.position().index(),
        0,
        0,
        0,
        0,
        WriteMark.NONE);
  }

  /**
   * Returns whether the log consists of nothing but a snapshot of another replica. Where entries
   * were written, the sequence keeps a pair for the last of them, also when they are compacted.
   *
   * @return false of a partition without history
   */
  public boolean isBaseReceived() {
    return last().index() > 0 && sequence.isEmpty();
  }

  /**
   * Returns whether only a snapshot can tell the sessions, request ids, tickets and timers at a
   * base.
   *
   * @param at the present base, or a later one of this log
   * @return false if neither an entry up to there nor a received snapshot has brought any
   */
  public boolean mayHaveExactlyOnceState(SnapshotBase at) {
    return firstExactlyOnceIndex > 0 && firstExactlyOnceIndex <= at.position().index();
  }

  public LogPosition last() {
    return terms.last();
  }

  /**
   * The state after one more event. Asserts that the event neither leaves a gap nor cuts below what
   * was known to be committed, and that term and vote only move forward.
   *
   * @param event the event
   * @param sequenceNumber its sequence number in the journal
   * @return the next state
   */
  public DurableState after(Written event, long sequenceNumber) {
    LogPosition previous = event.previous();
    checkSuccession(event);
    DurableState standing = standingOn(event.base());
    standing.checkSpliced(event);
    TermRanges newTerms = standing.terms.keepUpTo(previous.index()).extend(event.entries());
    Configurations newConfigurations = standing.configurations.keepUpTo(previous.index());
    long timestamp = lastTimestampMillis;
    long bytes = writtenBytes;
    long firstExactlyOnce = firstExactlyOnceIndex > previous.index() ? 0 : firstExactlyOnceIndex;
    if (event.exactlyOnceBase() && !mayHaveExactlyOnceState(event.base())) {
      firstExactlyOnce = event.base().position().index();
    }
    long lastExactlyOnce = standing.lastExactlyOnceIndex;
    for (LogEntry entry : event.entries()) {
      timestamp = Math.max(timestamp, entry.timestampMillis());
      bytes += entry.sizeBytes();
      if (entry.kind() == EntryKind.CONFIGURATION) {
        newConfigurations = newConfigurations.with(entry.index(), entry.configuration());
      } else if (entry.kind() == EntryKind.HOSTED) {
        firstExactlyOnce = firstExactlyOnce == 0 ? entry.index() : firstExactlyOnce;
        lastExactlyOnce = entry.index();
      }
    }
    return new DurableState(
        event.hardState(),
        event.base(),
        newTerms,
        newConfigurations,
        standing.sequence.after(
            previous.index(), !event.entries().isEmpty(), sequenceNumber, writtenBytes),
        Math.max(standing.commitHint, event.commitHint()),
        timestamp,
        bytes,
        firstExactlyOnce,
        lastExactlyOnce,
        Objects.requireNonNullElse(event.writeMark(), writeMark));
  }

  /**
   * The state with the base that an event names: a later one of this log, whose prefix a snapshot
   * taken here replaces; or that of a received snapshot, which replaces the whole log.
   */
  private DurableState standingOn(SnapshotBase newBase) {
    if (newBase.equals(base)) {
      return this;
    }
    long index = newBase.position().index();
    boolean compacted = terms.contains(newBase.position());
    Invariant.check(
        index >= base.position().index() && (compacted || index > commitHint),
        () ->
            "base "
                + newBase.position()
                + " does not follow base "
                + base.position()
                + " of a log that ends at "
                + last()
                + " and is committed up to "
                + commitHint);
    return new DurableState(
        hardState,
        newBase,
        compacted ? terms.startingFrom(index) : TermRanges.startingAt(newBase.position()),
        compacted
            ? configurations.startingFrom(index, newBase.configuration())
            : newBase.configurations(),
        compacted ? sequence.startingAfter(index) : SequenceIndex.empty(),
        Math.max(commitHint, index),
        lastTimestampMillis,
        writtenBytes,
        firstExactlyOnceIndex,
        lastExactlyOnceIndex > index ? lastExactlyOnceIndex : 0,
        writeMark);
  }

  private void checkSuccession(Written event) {
    HardState next = event.hardState();
    Invariant.check(
        next.term() > hardState.term()
            || (next.term() == hardState.term()
                && (hardState.votedFor() == null || hardState.votedFor().equals(next.votedFor()))),
        () -> "hard state went from " + hardState + " back to " + next);
  }

  private void checkSpliced(Written event) {
    LogPosition previous = event.previous();
    Invariant.check(
        previous.index() <= last().index() && previous.index() >= base.position().index(),
        () -> "event after " + previous + " leaves a gap behind a log that ends at " + last());
    Invariant.check(
        terms.termAt(previous.index()) == previous.term(),
        () ->
            "event after " + previous + " but the log has term " + terms.termAt(previous.index()));
    Invariant.check(
        previous.index() >= commitHint,
        () ->
            "event after " + previous + " cuts committed entries: " + commitHint + " is committed");
    Invariant.check(
        event.commitHint() <= event.lastIndex(),
        () -> "commit hint " + event.commitHint() + " lies beyond " + event.lastIndex());
  }
}
