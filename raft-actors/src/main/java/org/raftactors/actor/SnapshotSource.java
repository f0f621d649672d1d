package org.raftactors.actor;

import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.log.EntryKind;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.log.SnapshotBase;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.Fence;
import org.raftactors.monitoring.StateSize;
import org.raftactors.snapshot.AppliedDigest;
import org.raftactors.snapshot.SnapshotHeader;
import org.raftactors.snapshot.SnapshotInfo;
import org.raftactors.snapshot.SnapshotPolicy;
import org.raftactors.snapshot.SnapshotTaker;

/**
 * Summary of what the host has applied, for the label of the next snapshot, and to tell whether
 * that is due. Owned by the host; all of it is made again from the snapshot and the log.
 */
final class SnapshotSource {

  /**
   * Starting point of a state machine.
   *
   * @param configuration in force there
   * @param timestampMillis of the last entry that is applied, or a later one of the same log
   * @param digest of what is applied
   * @param sizeBytes of the snapshot that it was restored from, 0 without one
   */
  record Origin(
      Configuration configuration, long timestampMillis, AppliedDigest digest, long sizeBytes) {

    static Origin of(SnapshotInfo snapshot) {
      SnapshotHeader header = snapshot.header();
      return new Origin(
          header.base().configuration(),
          header.timestampMillis(),
          AppliedDigest.of(header.digest()),
          snapshot.sizeBytes());
    }

    Origin notBefore(long millis) {
      return new Origin(configuration, Math.max(timestampMillis, millis), digest, sizeBytes);
    }
  }

  private final ReplicaSpec spec;
  private Configuration configuration;
  private long timestampMillis;
  private AppliedDigest digest;
  private long lastSizeBytes;
  private long entries;
  private long bytes;
  private long entriesInView;
  private long bytesInView;
  private long generationInView;

  /** Generation of the newest snapshot. A later one makes the next snapshot due. */
  private long savedGeneration;

  /** False while the state is not the last snapshot and the commands since. */
  private boolean sizeKnown = true;

  private boolean held;

  private @Nullable ActorRef<SnapshotTaker.Command> taker;
  private @Nullable SnapshotPolicy policy;
  private boolean told;

  /** The taker has a timer for the entries that no snapshot includes. It begins with one. */
  private boolean timed = true;

  SnapshotSource(ReplicaSpec spec, Origin origin) {
    this.spec = spec;
    this.configuration = origin.configuration();
    this.timestampMillis = origin.timestampMillis();
    this.digest = origin.digest();
    this.lastSizeBytes = origin.sizeBytes();
    this.savedGeneration = fence().generation();
  }

  /**
   * The state machine has begun from storage of its own, ahead of a snapshot of that generation.
   */
  void beganAheadOf(long generation) {
    savedGeneration = generation;
    sizeKnown = false;
  }

  Fence fence() {
    return configuration.fence();
  }

  boolean changesFence(LogEntry next) {
    return next.kind() == EntryKind.CONFIGURATION && !next.configuration().fence().equals(fence());
  }

  private boolean isReshaped() {
    return fence().generation() > savedGeneration;
  }

  /** Returns null while no snapshot tells the size. */
  @Nullable StateSize size(boolean divisible) {
    return sizeKnown && !isReshaped() ? new StateSize(lastSizeBytes, bytes, divisible) : null;
  }

  /** Begins or ends a time in which the host makes no view. The taker is told anew after it. */
  void hold(boolean holds) {
    told &= held == holds;
    held = holds;
  }

  void attach(ActorRef<SnapshotTaker.Command> newTaker, SnapshotPolicy newPolicy) {
    taker = newTaker;
    policy = newPolicy;
    told = false;
    tellIfDue();
  }

  /** Another state has taken the place of the present one. */
  void restored(SnapshotInfo snapshot) {
    Origin origin = Origin.of(snapshot);
    configuration = origin.configuration();
    timestampMillis = origin.timestampMillis();
    digest = origin.digest();
    lastSizeBytes = origin.sizeBytes();
    savedGeneration = fence().generation();
    sizeKnown = true;
    entries = 0;
    bytes = 0;
    entriesInView = 0;
    bytesInView = 0;
    told = false;
  }

  /** Counts an entry; false if its bytes are not what the proposer encoded. */
  boolean add(LogEntry entry) {
    entries++;
    bytes += entry.sizeBytes();
    timestampMillis = Math.max(timestampMillis, entry.timestampMillis());
    if (entry.kind() == EntryKind.CONFIGURATION) {
      configuration = entry.configuration();
    }
    return digest.add(entry);
  }

  /** Of all that is applied; empty if the state machine began with storage of its own. */
  OptionalLong digest() {
    return digest.value();
  }

  boolean hasNews() {
    return entries > 0 || isReshaped();
  }

  /** The taker was told that nothing is new: its timer may have run out. */
  void foundUnchanged() {
    timed = false;
  }

  /** Tells it once; the taker tries until it has one. */
  void tellIfDue() {
    if (held) {
      return;
    }
    if (taker != null && !timed && hasNews()) {
      timed = true;
      taker.tell(new SnapshotTaker.Changed());
    }
    if (taker != null
        && policy != null
        && !told
        && (isReshaped() || policy.isDue(entries, bytes, lastSizeBytes))) {
      told = true;
      taker.tell(SnapshotTaker.Take.INSTANCE);
    }
  }

  /** The label of a view that was made just now. */
  SnapshotHeader label(LogPosition position) {
    entriesInView = entries;
    bytesInView = bytes;
    generationInView = fence().generation();
    SnapshotBase base = new SnapshotBase(position, configuration);
    return new SnapshotHeader(
        spec.clusterId(), spec.partition(), base, timestampMillis, digest.value());
  }

  /**
   * The view that was made last is durable now. If it had failed, its entries would still count.
   */
  void saved(long sizeBytes) {
    lastSizeBytes = sizeBytes;
    savedGeneration = Math.max(savedGeneration, generationInView);
    sizeKnown = true;
    timed = false;
    entries -= entriesInView;
    bytes -= bytesInView;
    entriesInView = 0;
    bytesInView = 0;
    told = false;
    tellIfDue();
  }
}
