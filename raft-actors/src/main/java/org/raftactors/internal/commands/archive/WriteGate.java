package org.raftactors.internal.commands.archive;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.monitoring.Distribution;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Lets the replicas of a node keep still for a restore point or a backup.
 *
 * <p>A replica acknowledges an entry, or counts it for its own majority, only after its core has
 * heard that the entry is durable. That news passes this gate, which notes the replica's log end in
 * the same step. While the gate is closed, the news waits. This is a <i>pause</i>, and to Raft it
 * looks like a slow disk. A replica has only one write in flight, so nothing is reordered.
 *
 * <p>The gate ends each pause by a timer of its own, so no actor can prolong a pause. Thread-safe;
 * nothing is durable.
 */
public final class WriteGate implements Extension {

  /** The number that no pause has. */
  public static final long NO_PAUSE = 0;

  /** The longest pause that anybody can ask for. */
  public static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

  /** The time for which a pause, or a read of the archiver, holds a log. */
  public static final Duration HOLD = Duration.ofSeconds(30);

  /**
   * The least time from the beginning of a pause to the beginning of the next. Rounds are at least
   * a second apart, but by another node's clock, and their requests differ in their delay.
   */
  private static final long SPACING_NANOS = 900_000_000;

  /** The longs that all {@link RoundDigests} of a node may keep, which are 4 MiB. */
  private static final int DIGEST_ROOM = 1 << 19;

  private static final ExtensionId<WriteGate> ID =
      new ExtensionId<>() {
        @Override
        public WriteGate createExtension(ActorSystem<?> system) {
          return new WriteGate(
              ProcessEnvironment.of(system),
              Monitor.get(system).histogram(Distribution.ARCHIVE_PAUSE)::record);
        }
      };

  /** What a pause is for. The pauses of one purpose neither end nor space those of the other. */
  public enum Purpose {
    POINT,
    BACKUP
  }

  /**
   * The log ends just before the gate was opened.
   *
   * @param unbroken true if the pause that was named had lasted until then
   */
  public record Opened(boolean unbroken, List<LogEnd> ends) {}

  private final ProcessEnvironment process;
  private final LongConsumer pauseNanos;

  // The monitor guards these fields, and those of all seats.
  private final Set<Seat> seats = new LinkedHashSet<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private long pause = NO_PAUSE;
  private String pausedCluster = "";
  private Purpose pausedFor = Purpose.POINT;
  private long closedAt;
  private final Map<Purpose, Long> lastClosedAt = new EnumMap<>(Purpose.class);

  /** Makes an open gate, which reports the duration of each pause. */
  public WriteGate(ProcessEnvironment process, LongConsumer pauseNanos) {
    this.process = process;
    this.pauseNanos = pauseNanos;
  }

  public static WriteGate get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Notes a replica that has recovered its log. A cautious replica may have lost its last write.
   */
  public synchronized Seat join(ReplicaSpec replica, LogPosition end, boolean isCautious) {
    Seat seat = new Seat(replica, end, isCautious, pause);
    seats.add(seat);
    return seat;
  }

  /**
   * Pauses the replicas of a cluster, unless they are paused already.
   *
   * @return the number of the pause, or {@link #NO_PAUSE} if the last pause was too recent, or the
   *     present pause has another purpose
   */
  public synchronized long close(String cluster, Duration longest, Purpose purpose) {
    long now = process.nanoTime();
    Long last = lastClosedAt.get(purpose);
    if (pause == NO_PAUSE && (last == null || now - last >= SPACING_NANOS)) {
      // A counter would repeat its numbers after a restart.
      long number = process.random().nextLong() | 1;
      long nanos = Math.min(longest.toNanos(), LONGEST_PAUSE.toNanos());
      pause = number;
      pausedCluster = cluster;
      closedAt = now;
      pausedFor = purpose;
      lastClosedAt.put(purpose, now);
      if (purpose == Purpose.POINT) {
        seats.forEach(
            seat -> seat.digests.beginRound(seat.end.index(), DIGEST_ROOM / seats.size()));
      }
      var unused = process.timer(nanos).thenRun(() -> expire(number));
    }
    return purpose == pausedFor ? pause : NO_PAUSE;
  }

  private synchronized void expire(long number) {
    if (pause == number) {
      release();
    }
  }

  /** Ends any pause of a purpose, and returns the log ends of a cluster. */
  public synchronized Opened open(String cluster, long number, Purpose purpose) {
    Opened opened = look(cluster, number);
    if (purpose == Purpose.POINT) {
      seats.stream().filter(it -> it.replica.clusterId().equals(cluster)).forEach(Seat::noteRound);
    }
    if (pause != NO_PAUSE && purpose == pausedFor) {
      release();
    }
    return opened;
  }

  /** Returns what {@link #open} would return now. */
  public synchronized Opened look(String cluster, long number) {
    List<LogEnd> ends = new ArrayList<>(seats.size());
    for (Seat seat : seats) {
      if (seat.replica.clusterId().equals(cluster)) {
        boolean isSure = !seat.isCautious && seat.joinedIn != number;
        ends.add(new LogEnd(seat.replica.partition(), seat.replica.self(), seat.end, isSure));
      }
    }
    boolean unbroken = pause != NO_PAUSE && pause == number;
    return new Opened(unbroken, ends);
  }

  /** Returns where the logs of a cluster end now. */
  public synchronized Map<PartitionId, LogPosition> ends(String cluster) {
    Map<PartitionId, LogPosition> ends = new HashMap<>();
    seats.stream()
        .filter(seat -> seat.replica.clusterId().equals(cluster))
        .forEach(seat -> ends.put(seat.replica.partition(), seat.end));
    return ends;
  }

  private void release() {
    pause = NO_PAUSE;
    pauseNanos.accept(Math.max(0, process.nanoTime() - closedAt));
    waiting.forEach(Runnable::run);
    waiting.clear();
  }

  /** The place of one run of a replica. A sleeping replica keeps its seat, and is not woken. */
  public final class Seat {
    private final ReplicaSpec replica;
    private final long joinedIn;
    private final RoundDigests digests = new RoundDigests();
    private LogPosition end;
    private boolean isCautious;
    private long shownIndex;
    private long heldFrom = Long.MAX_VALUE;
    private long shownAt;

    private Seat(ReplicaSpec replica, LogPosition end, boolean isCautious, long joinedIn) {
      this.replica = replica;
      this.end = end;
      this.isCautious = isCautious;
      this.joinedIn = joinedIn;
    }

    /**
     * Tells whether the core may hear now that its log is durable up to a position.
     *
     * @param askAgain runs on any thread when the pause has ended, and must not block
     */
    public boolean pass(LogPosition durable, Runnable askAgain) {
      synchronized (WriteGate.this) {
        if (pause != NO_PAUSE && replica.clusterId().equals(pausedCluster)) {
          waiting.add(askAgain);
          return false;
        }
        end = durable;
        return true;
      }
    }

    public RoundDigests digests() {
      return digests;
    }

    private void noteRound() {
      heldFrom = shownIndex + 1;
      shownIndex = end.index();
      shownAt = process.nanoTime();
    }

    /**
     * Returns the first index that the latest round has to copy, or {@link Long#MAX_VALUE} if the
     * rounds have stopped. So a log is held before the archiver has read from this replica.
     */
    public long heldFrom() {
      synchronized (WriteGate.this) {
        return process.nanoTime() - shownAt < HOLD.toNanos() ? heldFrom : Long.MAX_VALUE;
      }
    }

    /** The log has everything again that was committed on the strength of a lost write. */
    public void caughtUp() {
      synchronized (WriteGate.this) {
        isCautious = false;
      }
    }

    /** The replica stops. May be repeated. */
    public void leave() {
      synchronized (WriteGate.this) {
        seats.remove(this);
      }
    }
  }
}
