package org.raftactors.testkit.internal.actors;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The future events of a simulation, ordered by virtual time. Events with the same time keep the
 * order in which they were added, so that a seed always gives the same schedule. Not thread-safe.
 *
 * @param <E> the simulator's description of an event
 */
public final class EventQueue<E> {

  /**
   * An event and its place in the queue.
   *
   * @param time when it happens
   * @param sequence the number of events that were added before it
   * @param event what happens
   */
  public record Entry<E>(long time, long sequence, E event) implements Comparable<Entry<E>> {
    @Override
    public int compareTo(Entry<E> other) {
      int byTime = Long.compare(time, other.time);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }

  private final PriorityQueue<Entry<E>> entries = new PriorityQueue<>();
  private long added;

  public void add(long time, E event) {
    entries.add(new Entry<>(time, added++, event));
  }

  /** Removes and returns the next event if it happens at or before a time; otherwise null. */
  public @Nullable Entry<E> takeDue(long time) {
    Entry<E> next = entries.peek();
    return next != null && next.time <= time ? entries.remove() : null;
  }
}
