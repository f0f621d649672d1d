package org.raftactors.internal.actor.machine;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.SnapshotPolicy;
import org.raftactors.internal.commands.snapshot.SnapshotTaker;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.support.monitoring.StateSize;

/**
 * Summary of what the host has applied, for the label of the next snapshot, and to tell whether
 * that is due. Owned by the host; all of it is made again from the snapshot and the log.
 */
public final class SnapshotSource {

  /**
   * Starting point of a state machine.
   *
   * @param configuration in force there
   * @param timestampMillis of the last entry that is applied, or a later one of the same log
   * @param digest of what is applied
   * @param sizeBytes of the snapshot that it was restored from, 0 without one
   */
  public record Origin(
      Configuration configuration, long timestampMillis, AppliedDigest digest, long sizeBytes) {

    public static Origin of(SnapshotInfo snapshot) {
      SnapshotHeader header = snapshot.header();
      return new Origin(
          header.base().configuration(),
          header.timestampMillis(),
          AppliedDigest.of(header.digest()),
          snapshot.sizeBytes());
    }

    public boolean isSnapshot() {
      return sizeBytes > 0;
    }

    public Origin with(AppliedDigest other) {
      return new Origin(configuration, timestampMillis, other, sizeBytes);
    }

    public Origin notBefore(long millis) {
      return new Origin(configuration, Math.max(timestampMillis, millis), digest, sizeBytes);
    }
  }

  /**
   * The part of a state in storage of its own that no snapshot includes.
   *
   * @param newest the newest snapshot, null without one
   * @param entries applied after that snapshot
   * @param bytes of these entries, as the log's sparse index estimates them
   */
  public record Unsaved(@Nullable SnapshotInfo newest, long entries, long bytes) {

    public static Unsaved of(@Nullable SnapshotInfo newest, long applied, DurableState log) {
      long saved = newest == null ? 0 : newest.position().index();
      if (applied <= saved) {
        return new Unsaved(newest, 0, 0);
      }
      long upToApplied =
          applied == log.last().index()
              ? log.writtenBytes()
              : log.sequence().bytesBefore(applied + 1);
      return new Unsaved(
          newest, applied - saved, upToApplied - log.sequence().bytesBefore(saved + 1));
    }
  }

  /** Age of the newest snapshot from which the periodic snapshot ignores the growth. */
  private static final long MAX_AGE_MILLIS = Duration.ofDays(7).toMillis();

  /** The time that an entry is taken to have needed if an earlier process has applied it. */
  private static final long ASSUMED_APPLY_NANOS = 10_000;

  /** No entry is older than this start time, so the taker is told of no further waiting entry. */
  private static final long RESUMED = Long.MIN_VALUE;

  private final ReplicaSpec spec;
  private final LongSupplier wallClock;
  private Configuration configuration;
  private long timestampMillis;
  private AppliedDigest digest;
  private long lastSizeBytes;
  private long entries;
  private long bytes;
  private long applyNanos;
  private long applyNanosInView;
  private long entriesInView;
  private long bytesInView;
  private long generationInView;

  /** Generation of the newest snapshot. A later one makes the next snapshot due. */
  private long savedGeneration;

  /** False while the state is not the last snapshot and the commands since. */
  private boolean sizeKnown = true;

  private boolean held;

  /** Time of the last entry in the newest snapshot. */
  private long savedMillis;

  private long millisInView;

  /** The periodic snapshot of a rebuildable state obeys the growth. */
  private boolean rebuildable;

  /** When this source began, or {@link #RESUMED} once older entries need no earlier timer. */
  private long startMillis;

  /** No entry that was applied since the start, or that the newest snapshot lacked, is older. */
  private long oldestMillis = Long.MAX_VALUE;

  private @Nullable ActorRef<SnapshotTaker.Command> taker;
  private @Nullable SnapshotPolicy policy;
  private boolean told;

  /** The taker has a timer for the entries that no snapshot includes. It begins with one. */
  private boolean timed = true;

  public SnapshotSource(ReplicaSpec spec, Origin origin, LongSupplier wallClockMillis) {
    this.spec = spec;
    this.wallClock = wallClockMillis;
    this.startMillis = wallClockMillis.getAsLong();
    this.configuration = origin.configuration();
    this.timestampMillis = origin.timestampMillis();
    this.digest = origin.digest();
    this.lastSizeBytes = origin.sizeBytes();
    this.savedGeneration = fence().generation();
    this.savedMillis = origin.timestampMillis();
  }

  /** The state is rebuildable, and may be far too large to be written for a few entries. */
  public void sparePeriodicSnapshots() {
    rebuildable = true;
  }

  /** The state includes entries that no snapshot includes, and none is older than this time. */
  public void unsavedSince(long millis) {
    oldestMillis = Math.min(oldestMillis, millis);
  }

  /**
   * The state machine has begun from storage of its own, ahead of a snapshot of that generation.
   */
  public void beganAheadOf(long generation, @Nullable Unsaved unsaved) {
    savedGeneration = generation;
    sizeKnown = unsaved != null;
    if (unsaved != null) {
      SnapshotInfo newest = unsaved.newest();
      lastSizeBytes = newest == null ? 0 : newest.sizeBytes();
      savedMillis = newest == null ? 0 : newest.header().timestampMillis();
      entries = unsaved.entries();
      bytes = unsaved.bytes();
      applyNanos = entries * ASSUMED_APPLY_NANOS;
    }
  }

  public Fence fence() {
    return configuration.fence();
  }

  public boolean changesFence(LogEntry next) {
    return next.kind() == EntryKind.CONFIGURATION && !next.configuration().fence().equals(fence());
  }

  private boolean isReshaped() {
    return fence().generation() > savedGeneration;
  }

  /** Returns null while no snapshot tells the size. */
  public @Nullable StateSize size(boolean divisible) {
    return sizeKnown && !isReshaped() ? new StateSize(lastSizeBytes, bytes, divisible) : null;
  }

  /** Begins or ends a time in which the host makes no view. The taker is told anew after it. */
  public void hold(boolean holds) {
    told &= held == holds;
    held = holds;
  }

  public void attach(ActorRef<SnapshotTaker.Command> newTaker, SnapshotPolicy newPolicy) {
    taker = newTaker;
    policy = newPolicy;
    told = false;
    tellIfDue();
  }

  /** Another state has taken the place of the present one. */
  public void restored(SnapshotInfo snapshot) {
    Origin origin = Origin.of(snapshot);
    configuration = origin.configuration();
    timestampMillis = origin.timestampMillis();
    digest = origin.digest();
    lastSizeBytes = origin.sizeBytes();
    savedMillis = origin.timestampMillis();
    savedGeneration = fence().generation();
    sizeKnown = true;
    startMillis = RESUMED;
    entries = 0;
    bytes = 0;
    applyNanos = 0;
    applyNanosInView = 0;
    entriesInView = 0;
    bytesInView = 0;
    told = false;
  }

  /** Returns the log time of the last entry that was counted. */
  public long timestampMillis() {
    return timestampMillis;
  }

  /** Counts an entry; false if its bytes are not what the proposer encoded. */
  public boolean add(LogEntry entry) {
    unsavedSince(entry.timestampMillis());
    entries++;
    bytes += entry.sizeBytes();
    timestampMillis = Math.max(timestampMillis, entry.timestampMillis());
    if (entry.kind() == EntryKind.CONFIGURATION) {
      configuration = entry.configuration();
    }
    return digest.add(entry);
  }

  /** Counts the time that applying some entries has taken. */
  public void took(long nanos) {
    applyNanos += nanos;
  }

  /** Of all that is applied; empty if storage of its own has not kept the digest. */
  public OptionalLong digest() {
    return digest.value();
  }

  /** Tells whether the newest snapshot lacks anything. */
  public boolean hasNews() {
    return entries > 0 || isReshaped();
  }

  /**
   * Tells whether the taker gets a view without insisting. It insists for a request, once it has
   * found no snapshot at the applied position. So only its timer can be in vain.
   */
  public boolean wantsView() {
    if (!rebuildable || policy == null || told || isReshaped()) {
      return hasNews();
    }
    return hasNews()
        && (bytes >= policy.growth() * lastSizeBytes
            || wallClock.getAsLong() - savedMillis >= MAX_AGE_MILLIS);
  }

  /** The taker was told that nothing is new: its timer may have run out. */
  public void foundUnchanged() {
    timed = false;
    if (rebuildable) {
      tellIfDue(); // the entries that were not worth a snapshot need another timer
    }
  }

  /** Tells it once; the taker tries until it has one. */
  public void tellIfDue() {
    if (taker != null && oldestMillis < startMillis) {
      startMillis = RESUMED;
      timed = true;
      taker.tell(new SnapshotTaker.Waited(Duration.ofMillis(wallClock.getAsLong() - oldestMillis)));
    }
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
        && (isReshaped()
            || policy.isDue(entries, bytes, lastSizeBytes)
            || (rebuildable && hasNews() && policy.isReplayLong(applyNanos, lastSizeBytes)))) {
      told = true;
      taker.tell(SnapshotTaker.Take.INSTANCE);
    }
  }

  /** The label of a view that was made just now. */
  public SnapshotHeader label(LogPosition position) {
    entriesInView = entries;
    bytesInView = bytes;
    applyNanosInView = applyNanos;
    millisInView = timestampMillis;
    generationInView = fence().generation();
    SnapshotBase base = new SnapshotBase(position, configuration);
    return new SnapshotHeader(
        spec.clusterId(), spec.partition(), base, timestampMillis, digest.value());
  }

  /**
   * The view that was made last is durable now. If it had failed, its entries would still count.
   */
  public void saved(long sizeBytes) {
    lastSizeBytes = sizeBytes;
    savedMillis = millisInView;
    savedGeneration = Math.max(savedGeneration, generationInView);
    sizeKnown = true;
    timed = false;
    startMillis = RESUMED;
    entries -= entriesInView;
    bytes -= bytesInView;
    applyNanos -= applyNanosInView;
    applyNanosInView = 0;
    entriesInView = 0;
    bytesInView = 0;
    told = false;
    tellIfDue();
  }
}
