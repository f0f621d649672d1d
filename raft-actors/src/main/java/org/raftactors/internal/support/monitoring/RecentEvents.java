package org.raftactors.internal.support.monitoring;

import java.util.ArrayDeque;
import java.util.List;

/** The last events, up to a fixed number. For any thread. */
final class RecentEvents {
  private final int capacity;
  private final ArrayDeque<NodeEvent> events = new ArrayDeque<>();

  RecentEvents(int capacity) {
    this.capacity = capacity;
  }

  synchronized void add(NodeEvent event) {
    if (events.size() == capacity) {
      events.removeFirst();
    }
    events.addLast(event);
  }

  synchronized List<NodeEvent> list() {
    return List.copyOf(events);
  }
}
