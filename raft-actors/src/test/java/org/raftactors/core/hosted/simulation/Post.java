package org.raftactors.core.hosted.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.random.RandomGenerator;

/** Real time, and the messages that are under way between callers and replicas. */
final class Post {
  private record Message(long sentAt, long dueAt, Runnable arrival) {}

  private final RandomGenerator random;
  private final List<Message> messages = new ArrayList<>();
  private final PriorityQueue<Message> held =
      new PriorityQueue<>(Comparator.comparingLong(Message::dueAt));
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
    while (!held.isEmpty() && held.element().dueAt() <= now) {
      messages.add(held.remove());
    }
    messages.removeIf(message -> now - message.sentAt() > HostedSimulation.LIFE_MILLIS);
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
    messages.addAll(held);
    held.clear();
  }

  void send(Runnable arrival) {
    if (drawFault()) {
      held.add(new Message(now, now + random.nextLong(HostedSimulation.LIFE_MILLIS), arrival));
    } else if (!drawFault()) {
      messages.add(new Message(now, now, arrival));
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
