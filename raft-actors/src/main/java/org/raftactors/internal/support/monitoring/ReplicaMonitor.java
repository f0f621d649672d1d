package org.raftactors.internal.support.monitoring;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RejectReason;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.Vitals;
import org.slf4j.event.Level;

/**
 * The writing side of the {@link Monitor} for one replica; applications have no use for it. It
 * outlives the replica's crashes. The replica publishes while it runs, and its parent in between.
 */
public final class ReplicaMonitor {

  private static final int EVENTS_KEPT = 16;

  private record Published(
      PartitionStatus status,
      FailureCode code,
      Vitals vitals,
      long at,
      long leaderlessSince,
      long idleSince) {}

  private final Monitor node;
  private final PartitionId partition;
  private final LongSupplier nanos;
  private final LongSupplier wallClockMillis;
  private final RecentEvents events = new RecentEvents(EVENTS_KEPT);
  private final ThrottledLog failures;
  private final SnapshotEffort snapshotEffort = new SnapshotEffort();
  private final AtomicLong elections = new AtomicLong();
  private final AtomicLong leaderChanges = new AtomicLong();

  private volatile Published published;
  private volatile long term;
  private volatile Setbacks setbacks = Setbacks.NONE;
  private volatile @Nullable StateSize size;
  private volatile long storedBytes;

  ReplicaMonitor(
      Monitor node, PartitionStatus first, LongSupplier nanos, LongSupplier wallClockMillis) {
    this.node = node;
    this.partition = first.partition();
    this.nanos = nanos;
    this.wallClockMillis = wallClockMillis;
    this.failures =
        new ThrottledLog(
            nanos, (level, text, cause) -> report(level, NodeEvent.Kind.FAILURE, text, cause));
    long now = nanos.getAsLong();
    this.published = new Published(first, FailureCode.NONE, Vitals.NONE, now, now, now);
  }

  /** {@return the monitor of its node} */
  public Monitor node() {
    return node;
  }

  /**
   * Shows the state of the replica to other threads.
   *
   * @param status role, indexes and members
   * @param code the reason that the status describes in its detail
   * @param vitals queues and waiting times
   * @param now monotonic nanoseconds
   */
  public void publish(PartitionStatus status, FailureCode code, Vitals vitals, long now) {
    Published last = published;
    published =
        new Published(
            status,
            code,
            vitals,
            now,
            lacksLeader(last.status()) ? last.leaderlessSince() : now,
            last.status().lastIndex() == status.lastIndex() ? last.idleSince() : now);
    if (isAtRest(status) != isAtRest(last.status())) {
      node.rests(this, isAtRest(status));
    }
  }

  static boolean isAtRest(PartitionStatus status) {
    return status.deferred() || (status.asleep() && status.leader().isPresent());
  }

  private static boolean lacksLeader(PartitionStatus status) {
    return status.leader().isEmpty() && !status.deferred();
  }

  /** Returns nothing if the replica has published another reason since it gave that status. */
  Optional<FailureCode> codeOf(PartitionStatus given) {
    Published last = published;
    return last.status().detail().equals(given.detail())
        ? Optional.of(last.code())
        : Optional.empty();
  }

  PartitionStatus status() {
    return published.status();
  }

  /**
   * Sets the term of the events that follow.
   *
   * @param current the replica's term
   */
  public void termIs(long current) {
    term = current;
  }

  /**
   * Shows the size of the state. Called by the host of the state machine.
   *
   * @param present null while it is unknown, as between a split or merge and the next snapshot
   */
  public void sized(@Nullable StateSize present) {
    size = present;
  }

  /**
   * Shows the size of the state machine's own storage. Called by its host.
   *
   * @param bytes see {@link org.raftactors.StateMachine#storedBytes()}
   */
  public void stored(long bytes) {
    storedBytes = bytes;
  }

  /** {@return the counts of the replica's work on snapshots} */
  public SnapshotEffort snapshotEffort() {
    return snapshotEffort;
  }

  long storedBytes() {
    return storedBytes;
  }

  @Nullable StateSize size() {
    return size;
  }

  /**
   * Shows the timers that the replica cannot fire. Called on its thread, after each step.
   *
   * @param count their number
   */
  public void unreadableTimers(int count) {
    if (count != setbacks.unreadableTimers()) {
      setbacks = new Setbacks(count, setbacks.snapshotFailure(), setbacks.receiveFailure());
    }
  }

  /**
   * Shows the outcome of an attempt at a snapshot. Called on the replica's thread.
   *
   * @param failure empty after a success
   */
  public void snapshotEnded(Optional<String> failure) {
    setbacks = new Setbacks(setbacks.unreadableTimers(), failure, setbacks.receiveFailure());
  }

  /**
   * Shows the outcome of receiving a snapshot. Called on the replica's thread.
   *
   * @param failure empty after a success
   */
  public void receiveEnded(Optional<String> failure) {
    setbacks = new Setbacks(setbacks.unreadableTimers(), setbacks.snapshotFailure(), failure);
  }

  Setbacks setbacks() {
    return setbacks;
  }

  /** Counts a candidacy. */
  public void electionStarted() {
    elections.incrementAndGet();
  }

  /** Counts a term whose leader has become known. */
  public void leaderChanged() {
    leaderChanges.incrementAndGet();
  }

  /**
   * Counts proposals or reads that were not admitted.
   *
   * @param reason the reason
   * @param requests their number
   */
  public void rejected(RejectReason reason, int requests) {

    node.rejected(reason, requests);
  }

  /**
   * Names a replica of this partition for the log.
   *
   * @param replica the replica
   * @return its id, and its node if that is known
   */
  public String name(ReplicaId replica) {
    return replica + node.nodeOf(partition, replica).map(id -> " on " + id).orElse("");
  }

  /**
   * Logs and lists an event that is no failure.
   *
   * @param kind its kind
   * @param text without payloads
   */
  public void report(NodeEvent.Kind kind, String text) {
    report(Level.INFO, kind, text, null);
  }

  private void report(Level level, NodeEvent.Kind kind, String text, @Nullable Throwable cause) {
    NodeEvent event =
        node.list(wallClockMillis.getAsLong(), kind, Optional.of(partition), term, text);
    events.add(event);
    node.log(level, event, cause);
  }

  /** {@return a log whose lines are also listed, as failures} */
  public ThrottledLog failures() {
    return failures;
  }

  /** Removes the replica from its node's samples. */
  public void close() {
    node.remove(partition, this);
  }

  List<NodeEvent> events() {
    return events.list();
  }

  ReplicaSample sample() {
    Published last = published;
    long now = nanos.getAsLong();

    return new ReplicaSample(
        last.status(),
        last.vitals(),
        last.vitals().equals(Vitals.NONE) || last.status().asleep() ? 0 : now - last.at(),
        lacksLeader(last.status()) ? now - last.leaderlessSince() : 0,
        now - last.idleSince(),
        elections.get(),
        leaderChanges.get());
  }
}
