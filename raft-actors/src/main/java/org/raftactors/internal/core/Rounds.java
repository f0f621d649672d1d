package org.raftactors.internal.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.step.StepBound;

/**
 * The open {@link Round} of a leader that records outcomes. Its proposals stay gathered until the
 * answer comes, so that every refusal still finds them. Nothing here is durable.
 *
 * <p>A round begins with the promised proposals. If it takes no caller's proposal although one
 * waits, the next round begins with those of callers, so that endless promised work stops nobody.
 * The state machine can also <i>hold</i> the callers while their messages are behind. Rounds then
 * begin only for promised proposals.
 */
final class Rounds {

  static final StepBound MOST_ENTRIES = new StepBound("entries in a round", 4_096, 2);

  private static final Comparator<Gathered> CALLERS_FIRST =
      Comparator.comparing(each -> each.proposal.isPromised());

  private @Nullable Round open;
  private List<Gathered> offered = List.of();
  private boolean hasSkippedCallers;
  boolean holdsCallers;

  boolean isOpen() {
    return open != null;
  }

  @SuppressWarnings("ReferenceEquality") // A void round may equal its successor.
  boolean isOpen(Round round) {
    return round == open;
  }

  /** Orders the proposals for the next round. Those of callers keep their order. */
  void order(List<Gathered> gathered) {
    gathered.sort(hasSkippedCallers && !holdsCallers ? CALLERS_FIRST : CALLERS_FIRST.reversed());
  }

  Round begin(
      List<LogEntry> entries, List<Gathered> gathered, long mostBytes, boolean timeMayLeap) {
    offered = List.copyOf(gathered.subList(0, entries.size()));
    List<@Nullable Object> waiters = new ArrayList<>(entries.size());
    offered.forEach(each -> waiters.add(each.mayHaveRun ? null : each.proposal.waiter()));
    open =
        new Round(
            entries,
            waiters,
            offered.stream().map(each -> each.admittedAt).toList(),
            mostBytes,
            timeMayLeap,
            (int) offered.stream().takeWhile(each -> each.proposal.isPromised()).count());
    return open;
  }

  /** Makes the open round void, so that its answer is ignored. */
  void cancel() {
    offered.forEach(each -> each.mayHaveRun = true);
    end(false);
  }

  /** Ends any round. */
  void end(boolean skippedCallers) {
    open = null;
    offered = List.of();
    hasSkippedCallers = skippedCallers;
  }
}
