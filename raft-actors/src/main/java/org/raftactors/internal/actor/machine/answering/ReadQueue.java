package org.raftactors.internal.actor.machine.answering;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.Read;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.post.Packet;

/**
 * The reads that the shell has handed to the host, and that have no answer yet. The host answers
 * them in this order. Shell and host share the queue, and nothing of it is durable.
 *
 * <p>The queue is bounded by waiting time. A read has waited too long when its queue time has
 * passed, and other queries have taken a tenth of that time. Without the second condition, a slow
 * command or a pause of the process would reject quick reads, which are no burden. The library's
 * own queries have no queue time, because promised work depends on them.
 */
public final class ReadQueue {

  /** A read from its arrival at the replica until its answer. */
  public static final class Place {
    private final Read read;
    private final long arrivedAt;
    private final long queueTime;
    private long readIndex;
    private long queuedAt;
    private long queryNanosBefore;

    public Place(Read read, long maxQueueTime, long now) {
      Payload query = read.query();
      this.read = read;
      this.arrivedAt = now;
      this.queueTime =
          Packet.isQuery(query.bytes(), query.offset(), query.length())
              ? Long.MAX_VALUE
              : Math.min(maxQueueTime, ReplicaClock.nanosOf(read.queueTime()));
    }

    public Read read() {
      return read;
    }

    /** Returns the index of the last entry that the answer must reflect. */
    public long readIndex() {
      return readIndex;
    }
  }

  private static final int SHARE_OF_QUERIES = 10;

  private final ArrayDeque<Place> open = new ArrayDeque<>(0);
  private boolean ended;

  /** The time that all finished queries have taken. */
  private long queryNanos;

  private @Nullable Payload running;
  private long runningSince;

  public synchronized int size() {
    return open.size();
  }

  /** Tells whether the oldest read has already waited for longer than a new read may. */
  public synchronized boolean isTooLongFor(Place arriving, long now) {
    Place oldest = open.peek();
    return oldest != null && hasWaited(oldest, arriving.queueTime, now);
  }

  public synchronized void add(Place place, long readIndex, long now) {
    place.readIndex = readIndex;
    place.queuedAt = now;
    place.queryNanosBefore = queryNanos(now);
    open.add(place);
  }

  /** Tells whether the host is running a query with this checksum. */
  public synchronized boolean isRunning(int checksum) {
    return running != null && running.crc32c() == checksum;
  }

  /** Notes that the host begins a read, or returns false if that read has waited too long. */
  public synchronized boolean begin(Place place, long now) {
    if (ended
        || now - place.arrivedAt >= ReplicaClock.nanosOf(place.read.deadline())
        || hasWaited(place, place.queueTime, now)) {
      return false;
    }
    running = place.read.query();
    runningSince = now;
    return true;
  }

  /** Notes that the read that has begun is finished. */
  public synchronized void finish(long now) {
    queryNanos = queryNanos(now);
    running = null;
  }

  private boolean hasWaited(Place place, long time, long now) {
    return now - place.queuedAt > time
        && queryNanos(now) - place.queryNanosBefore > time / SHARE_OF_QUERIES;
  }

  private long queryNanos(long now) {
    return queryNanos + (running == null ? 0 : Math.max(0, now - runningSince));
  }

  /** Leaves the oldest read to the host. Returns false if the shell has answered it. */
  synchronized boolean takeOldest() {
    open.poll();
    return !ended;
  }

  /** Leaves all reads to the shell. The host begins and answers none from now on. */
  synchronized List<Read> end() {
    List<Read> left = open.stream().map(Place::read).toList();
    open.clear();
    ended = true;
    return left;
  }
}
