package org.raftactors.internal.commands.calls.attempts;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;

/**
 * Jobs that wait for a place. The partitions take turns, and so do the keys within a partition. A
 * key gets room only while it holds less than is free. Belongs to a {@link CallSchedule}.
 */
final class Line {

  private static final StepBound LONGEST = new StepBound("calls in a line", 1_000, 1);
  private static final long HEAVIEST = 4 << 20;

  /** The jobs of one key. Those that pause take room, but are not ready. */
  private static final class OfKey {
    final ArrayDeque<Job> ready = new ArrayDeque<>(1);
    int count;
    long bytes;
  }

  private static final class OfQueue {
    final Map<String, OfKey> keys = new HashMap<>();
    final Set<OfKey> turns = new LinkedHashSet<>();
  }

  private final Places places;
  private final Map<CallQueue, OfQueue> queues = new HashMap<>();
  private final Set<CallQueue> turns = new LinkedHashSet<>();
  private int count;
  private long bytes;

  Line(Places places) {
    this.places = places;
  }

  private @Nullable OfKey find(CallQueue queue, String key) {
    OfQueue ofQueue = queues.get(queue);
    return ofQueue == null ? null : ofQueue.keys.get(key);
  }

  boolean isEmpty() {
    return count == 0;
  }

  boolean hasRoom() {
    return count < LONGEST.get() && bytes < HEAVIEST;
  }

  /** A partition may always have one job here, so that a busy partition cannot shut it out. */
  boolean hasRoomFor(CallQueue queue, String key) {
    OfKey held = find(queue, key);
    return held == null
        ? hasRoom() || !queues.containsKey(queue)
        : held.count < LONGEST.get() - count && held.bytes < HEAVIEST - bytes;
  }

  int countOf(CallQueue queue, String key) {
    OfKey held = find(queue, key);
    return held == null ? 0 : held.count;
  }

  List<Job> readyOf(CallQueue queue, String key) {
    OfKey held = find(queue, key);
    return held == null ? List.of() : List.copyOf(held.ready);
  }

  /** Counts the ready jobs of the keys that have no place. Other keys may have their share. */
  int countWithoutPlace(CallQueue queue) {
    OfQueue ofQueue = queues.get(queue);
    int sum = 0;
    for (OfKey key : ofQueue == null ? Set.<OfKey>of() : ofQueue.turns) {
      sum += places.heldBy(key.ready.element().call.key()) == 0 ? key.ready.size() : 0;
    }
    return sum;
  }

  /** Takes room for a job, which gets no turn before it {@link #isReady}. */
  void admit(Job job) {
    OfQueue ofQueue = queues.computeIfAbsent(job.queue, any -> new OfQueue());
    job.line = this;
    add(ofQueue.keys.computeIfAbsent(job.call.key(), any -> new OfKey()), job, 1);
  }

  private void add(OfKey key, Job job, int sign) {
    count += sign;
    key.count += sign;
    bytes += sign * job.bytes();
    key.bytes += sign * job.bytes();
  }

  void isReady(Job job) {
    OfQueue ofQueue = Objects.requireNonNull(queues.get(job.queue));
    OfKey key = Objects.requireNonNull(ofQueue.keys.get(job.call.key()));
    key.ready.add(job);
    ofQueue.turns.add(key);
    turns.add(job.queue);
  }

  /** Takes a job out. The other jobs of its key and of its partition go to the end of the line. */
  void remove(Job job) {
    OfQueue ofQueue = Objects.requireNonNull(queues.get(job.queue));
    OfKey key = Objects.requireNonNull(ofQueue.keys.get(job.call.key()));
    job.line = null;
    add(key, job, -1);
    if (key.ready.remove(job)) {
      ofQueue.turns.remove(key);
      turns.remove(job.queue);
      if (!key.ready.isEmpty()) {
        ofQueue.turns.add(key);
      }
      resume(job.queue);
    }
    if (key.count == 0) {
      ofQueue.keys.remove(job.call.key());
    }
    if (ofQueue.keys.isEmpty()) {
      queues.remove(job.queue);
    }
  }

  boolean hasReady(CallQueue queue) {
    OfQueue ofQueue = queues.get(queue);
    return ofQueue != null && !ofQueue.turns.isEmpty();
  }

  /** Gives a partition its turns back. It loses them whenever it may start nothing. */
  void resume(CallQueue queue) {
    if (hasReady(queue)) {
      turns.add(queue);
    }
  }

  /** Finds the next job whose key holds fewer places than are free for this line. */
  @Nullable Job peek(int free) {
    for (Iterator<CallQueue> each = turns.iterator(); free > 0 && each.hasNext(); ) {
      CallQueue queue = each.next();
      if (!queue.mayStart()) {
        each.remove();
        continue;
      }
      for (OfKey key : Objects.requireNonNull(queues.get(queue)).turns) {
        if (places.heldBy(key.ready.element().call.key()) < free) {
          return key.ready.element();
        }
      }
    }
    return null;
  }
}
