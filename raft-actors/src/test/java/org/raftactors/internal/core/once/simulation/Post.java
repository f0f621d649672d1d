package org.raftactors.internal.core.once.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.testkit.internal.actors.EventQueue;

/** Real time, and the messages that are under way between callers and replicas. */
final class Post {
  private record Message(long sentAt, Runnable arrival) {}

  private final RandomGenerator random;
  private final List<Message> messages = new ArrayList<>();
  private final EventQueue<Message> held = new EventQueue<>();
  private int faultPercent;
  private long now;
  private long aheadMillis = 1_000_000;

  Post(RandomGenerator random) {
    this.random = random;
    this.faultPercent = random.nextInt(20);
  }

  long now() {
    return now;
  }

  void pass(long millis) {
    now += millis;
    release(now);
    messages.removeIf(message -> now - message.sentAt() > ExactlyOnceSimulation.LIFE_MILLIS);
  }

  private void release(long until) {
    for (var due = held.takeDue(until); due != null; due = held.takeDue(until)) {
      messages.add(due.event());
    }
  }

  /** Time of the logs. */
  long logMillis() {
    return now + aheadMillis;
  }

  void leap() {
    aheadMillis += 3_600_000;
  }

  boolean drawFault() {
    return random.nextInt(100) < faultPercent;
  }

  void heal() {
    faultPercent = 0;
    release(Long.MAX_VALUE);
  }

  void send(Runnable arrival) {
    if (drawFault()) {
      held.add(now + random.nextLong(ExactlyOnceSimulation.LIFE_MILLIS), new Message(now, arrival));
    } else if (!drawFault()) {
      messages.add(new Message(now, arrival));
    }
  }

  /** Prefers new messages, so that some old ones come very late. */
  void deliverAny() {
    int size = messages.size();
    if (size > 0) {
      int among = random.nextInt(4) == 0 ? size : Math.min(size, 2);
      messages.remove(size - 1 - random.nextInt(among)).arrival().run();
    }
  }

  void deliverAll() {
    while (!messages.isEmpty()) {
      messages.remove(0).arrival().run();
    }
  }
}
