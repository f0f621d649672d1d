package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.answering.ReadQueue;

/**
 * Shares the host's time between reads and writes. Belongs to the {@link StateMachineHost}, and
 * nothing here is durable.
 *
 * <p>After a slice of queries, the reads wait behind all other messages of the host. A write thus
 * waits for one slow query, and not for all that came before it. But a write needs the host again
 * when it is committed, and its caller may then send the next write. So after a slow query at a
 * leader, the reads also wait while writes keep coming, for up to a quarter of that query's time.
 */
final class HostReads {

  private static final long SHORTEST_SLICE = Duration.ofMillis(20).toNanos();
  private static final long LONGEST_SLICE = Duration.ofMillis(200).toNanos();
  private static final int PART_FOR_WRITES = 4;
  private static final Duration LOOK_EVERY = Duration.ofMillis(10);

  private final ReadQueue queue;
  private final HostTasks tasks;
  private final ReplicaClock clock;
  private final BooleanSupplier leads;
  private final Consumer<ReadQueue.Place> serve;
  private final Consumer<ReadQueue.Place> reject;
  private final ArrayDeque<ReadQueue.Place> ready = new ArrayDeque<>(0);
  private long leftOfSlice = SHORTEST_SLICE;
  private long sliceEndedAt;
  private long writesGoFirstUntil;
  private boolean hasWritten;
  private boolean awaitsCommit;

  HostReads(
      ReadQueue queue,
      HostTasks tasks,
      ReplicaClock clock,
      BooleanSupplier leads,
      Consumer<ReadQueue.Place> serve,
      Consumer<ReadQueue.Place> reject) {
    this.queue = queue;
    this.tasks = tasks;
    this.clock = clock;
    this.leads = leads;
    this.serve = serve;
    this.reject = reject;
  }

  /** Takes a read, before which the host has received all entries that the read must see. */
  void add(ReadQueue.Place place) {
    ready.add(place);
    run();
  }

  /** Notes that the host has evaluated a round, or else applied entries. */
  void wrote(boolean isEvaluation) {
    hasWritten = true;
    awaitsCommit = isEvaluation;
  }

  /** Handles {@link HostMessage.TurnOfReads}, of which one is under way between two slices. */
  void takeTurn() {
    long now = clock.nanos();
    if ((hasWritten || awaitsCommit) && now + LOOK_EVERY.toNanos() <= writesGoFirstUntil) {
      hasWritten = false;
      var unused = tasks.after(LOOK_EVERY, () -> tasks.last(HostMessage.TurnOfReads.INSTANCE));
    } else {
      // Slow commands must not keep the reads out either.
      leftOfSlice = Math.clamp(now - sliceEndedAt, SHORTEST_SLICE, LONGEST_SLICE);
      run();
    }
  }

  private void run() {
    while (leftOfSlice > 0 && !ready.isEmpty()) {
      ReadQueue.Place place = ready.remove();
      long began = clock.nanos();
      if (queue.begin(place, began)) {
        serve.accept(place);
        finish(began, clock.nanos());
      } else {
        reject.accept(place);
      }
    }
  }

  private void finish(long began, long now) {
    queue.finish(now);
    leftOfSlice -= now - began;
    if (leftOfSlice <= 0) {
      sliceEndedAt = now;
      writesGoFirstUntil = now + (leads.getAsBoolean() ? (now - began) / PART_FOR_WRITES : 0);
      hasWritten = false;
      tasks.last(HostMessage.TurnOfReads.INSTANCE);
    }
  }
}
