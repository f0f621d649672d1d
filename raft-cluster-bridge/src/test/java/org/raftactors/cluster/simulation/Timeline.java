package org.raftactors.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;

/** Virtual time in milliseconds, the only source of chance, and the trace of one schedule. */
final class Timeline {

  private record Event(long at, long number, Runnable step) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at == other.at ? Long.compare(number, other.number) : Long.compare(at, other.at);
    }
  }

  private static final long MOST_EVENTS = 10_000_000;

  final SplittableRandom random;
  private final Queue<Event> queue = new PriorityQueue<>();
  private final List<String> trace = new ArrayList<>();
  private long now;
  private long events;

  Timeline(long seed) {
    random = new SplittableRandom(seed);
  }

  long now() {
    return now;
  }

  long nanos() {
    return now * 1_000_000;
  }

  void after(long delay, Runnable step) {
    queue.add(new Event(now + delay, events++, step));
  }

  void run(long duration) {
    long end = now + duration;
    while (!queue.isEmpty() && queue.element().at() <= end) {
      Promise.CONVERGENCE.check(events < MOST_EVENTS, () -> "events without end");
      Event event = queue.remove();
      now = event.at();
      event.step().run();
    }
    now = end;
  }

  boolean percent(int chance) {
    return random.nextInt(100) < chance;
  }

  /** Draws a duration, more often a short one. */
  long upTo(long most) {
    return 1 + (random.nextLong(most) >> random.nextInt(4));
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void note(String line) {
    trace.add(now + " " + line);
  }

  List<String> trace() {
    return trace;
  }
}
