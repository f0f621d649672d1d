package org.raftactors.testkit.simulation.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Written;

/**
 * A deliberately dumb image of what a replica's journal holds: the truth that safety is judged by.
 * Advanced by every event at the moment it is durable; survives all crashes.
 */
public final class DurableImage {

  /** An entry that became unreadable, and the replica's term at that time. */
  private record Loss(LogPosition entry, long inTerm) {}

  private @Nullable LogEntry[] entries = new @Nullable LogEntry[64];
  private final Map<Long, LogEntry> overwritten = new TreeMap<>();
  private final List<Loss> lost = new ArrayList<>();

  /** The bases of the logs that were lost as a whole. They stood for committed entries. */
  private final List<Loss> lostBases = new ArrayList<>();

  private long lostTerm;
  private int size;
  private LogPosition base = LogPosition.ZERO;
  private HardState hardState = HardState.INITIAL;

  /**
   * An event has become durable.
   *
   * @param event stands somewhere within the image or directly behind it
   */
  public void append(Written event) {
    stand(event.base().position());
    int previous = (int) event.previous().index();
    if (previous > size
        || previous < base.index()
        || !holds(event.previous().index(), event.previous().term())) {
      throw new Violation(
          Property.REPLAY, "an event after " + event.previous() + " leaves a gap behind " + last());
    }
    int count = event.entries().size();
    if (previous + count > entries.length) {
      entries = Arrays.copyOf(entries, Math.max(entries.length * 2, previous + count));
    }
    for (int i = previous; i < size; i++) {
      overwrite(i);
    }
    for (int i = 0; i < count; i++) {
      entries[previous + i] = event.entries().get(i);
    }
    size = previous + count;
    hardState = event.hardState();
  }

  /** Drops the entries that a snapshot replaces, or all of them if it is not of this log. */
  private void stand(LogPosition newBase) {
    if (newBase.equals(base)) {
      return;
    }
    if (newBase.index() < base.index()) {
      throw new Violation(Property.REPLAY, "base " + newBase + " comes after base " + base);
    }
    if (!holds(newBase.index(), newBase.term())) {
      for (int i = (int) newBase.index(); i < size; i++) {
        overwrite(i);
      }
      size = (int) newBase.index();
      entries = Arrays.copyOf(entries, Math.max(entries.length, size));
    }
    for (int i = (int) base.index(); i < newBase.index(); i++) {
      entries[i] = null;
      overwritten.remove(i + 1L);
    }
    base = newBase;
  }

  private void overwrite(int at) {
    LogEntry entry = entries[at];
    if (entry != null) {
      overwritten.put(at + 1L, entry);
    }
  }

  /**
   * The last event has become unreadable. The replica may have acknowledged it with good reason.
   *
   * @param event an event that only appended entries
   */
  public void lose(Written event) {
    event.entries().forEach(entry -> lost.add(new Loss(entry.position(), hardState.term())));
    size = (int) event.previous().index();
  }

  /** The disk is about to be lost. The replica may have acknowledged all that it holds. */
  public void loseAll() {
    for (long index = base.index() + 1; index <= size; index++) {
      lost.add(new Loss(Objects.requireNonNull(entry(index)).position(), hardState.term()));
    }
    lostBases.add(new Loss(base, hardState.term()));
    lostTerm = highestTerm();
  }

  /** {@return the highest term that was ever durable, also on a disk that is lost} */
  public long highestTerm() {
    return Math.max(lostTerm, hardState.term());
  }

  /** {@return true if the vote names no replica, as that of a replica that has started empty} */
  public static boolean abstains(HardState state) {
    return new ReplicaId(Long.MAX_VALUE).equals(state.votedFor());
  }

  /** True if a snapshot up to this index was lost in the given term, or in a later term. */
  boolean hasLostBaseSince(long sinceTerm, long index) {
    return lostBases.stream()
        .anyMatch(loss -> loss.inTerm() >= sinceTerm && index <= loss.entry().index());
  }

  /** True if this entry became unreadable in the given term of the replica, or in a later term. */
  boolean hasLostSince(long sinceTerm, long index, long term) {
    return lost.stream()
        .filter(loss -> loss.inTerm() >= sinceTerm)
        .anyMatch(loss -> loss.entry().index() == index && loss.entry().term() == term);
  }

  /** Nothing is durable any more. */
  public void clear() {
    size = 0;
    base = LogPosition.ZERO;
    hardState = HardState.INITIAL;
  }

  /** The vote is gone: what no honest disk does. */
  public void forgetVote() {
    hardState = new HardState(hardState.term(), null);
  }

  /**
   * Tells whether the entry with this index and term is durable.
   *
   * @param index of the entry, 0 for the position before the first
   * @param term of the entry
   * @return true if it is, and also below the base: only the committed history knows those terms
   */
  public boolean holds(long index, long term) {
    if (index <= base.index()) {
      return index < base.index() || term == base.term();
    }
    LogEntry entry = entry(index);
    return entry != null && entry.term() == term;
  }

  /** {@return position that the durable log stands on} */
  public LogPosition base() {
    return base;
  }

  /**
   * A durable entry.
   *
   * @param index of the entry
   * @return null if there is none
   */
  public @Nullable LogEntry entry(long index) {
    return index > base.index() && index <= size ? entries[(int) index - 1] : null;
  }

  /**
   * The last entry that was overwritten at an index.
   *
   * @param index of the entry
   * @return null if there is none
   */
  public @Nullable LogEntry overwritten(long index) {
    return overwritten.isEmpty() ? null : overwritten.get(index);
  }

  /** {@return the highest durable index} */
  public long lastIndex() {
    return size;
  }

  /** {@return the durable term and vote} */
  public HardState hardState() {
    return hardState;
  }

  private String last() {
    LogEntry entry = entry(size);
    return entry == null ? base.toString() : entry.position().toString();
  }
}
