package org.raftactors.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import org.raftactors.PartitionSettings;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.LogRetention;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.support.codec.bounded.PayloadLimit;

/** Reads and checks the section that holds the {@link PartitionSettings}. */
public final class PartitionSection {

  /** Path of the section. */
  public static final String PATH = "raft-actors.partition";

  private static final String FRAME_SIZE = "pekko.remote.artery.advanced.maximum-frame-size";

  /** Bytes kept free in a frame for all of a message but its entries or its part of a snapshot. */
  private static final int FRAME_ROOM = 4096;

  private final Config config;
  private final SettingsReader in;

  private PartitionSection(Config config) {
    this.config = config;
    this.in = SettingsReader.of(config, PATH);
  }

  /** Reads the settings. It logs nothing, so a node may read them as often as it needs to. */
  public static PartitionSettings read(Config config) {
    PartitionSection section = new PartitionSection(config);
    PartitionSettings settings = section.read();
    section.in.refuseOtherKeys();
    section.checkTimes(settings);
    section.checkSizes(settings);
    section.checkFrame(settings);
    return settings;
  }

  private PartitionSettings read() {
    return new PartitionSettings(
        readCore(),
        in.size("log-state-every-bytes", 1),
        duration("restart-backoff-min"),
        duration("restart-backoff-max"),
        duration("fetch-timeout"),
        in.text("journal-plugin-id"),
        in.text("snapshot-plugin-id"),
        required("read-journal-plugin-id"),
        in.text("state-machine-dispatcher"),
        readSnapshots(),
        in.count("compare-state-every"),
        new LogRetention(
            in.count("log-kept-entries"),
            in.size("log-kept-bytes", 1),
            in.size("log-kept-for-followers-bytes", 1),
            in.size("log-kept-for-readers-bytes", 1)),
        in.number("log-readers"),
        in.size("kept-results-bytes", 0));
  }

  private SnapshotSettings readSnapshots() {
    return new SnapshotSettings(
        required("snapshot-store"),
        in.text("snapshot-directory"),
        in.text("snapshot-min-free-disk").isBlank() ? 0 : in.size("snapshot-min-free-disk", 1),
        in.count("snapshot-after-entries"),
        in.size("snapshot-after-bytes", 1),
        duration("snapshot-after-time"),
        in.decimal("snapshot-growth", value -> value >= 0 && value <= 100, "from 0 to 100"),
        in.number("snapshots-kept"),
        intSize("snapshot-chunk-bytes"),
        intSize("snapshot-window-bytes"),
        duration("snapshot-resend-after"),
        duration("snapshot-timeout"));
  }

  private CoreSettings readCore() {
    return new CoreSettings(
        duration("election-timeout-min").toNanos(),
        duration("election-timeout-max").toNanos(),
        duration("heartbeat-interval").toNanos(),
        duration("write-stall-timeout").toNanos(),
        intSize("max-append-bytes"),
        intSize("max-inflight-bytes"),
        in.number("max-inflight-appends"),
        intSize("max-write-bytes"),
        intSize("max-entry-bytes"),
        in.size("max-uncommitted-bytes", 1),
        intSize("max-apply-batch-bytes"),
        in.size("max-apply-backlog-bytes", 1),
        in.size("tail-bytes", 1),
        in.number("max-pending-reads"),
        in.number("max-uncommitted-batches"),
        duration("apply-stall-timeout").toNanos(),
        leaseDuration(),
        duration("max-queue-time").toNanos());
  }

  private long leaseDuration() {
    double drift =
        in.decimal(
            "lease-clock-drift", value -> value > 0 && value <= 0.5, "above 0 and at most 0.5");
    long timeout = duration("election-timeout-min").toNanos();
    return in.flag("lease-reads") ? (long) (timeout * (1 - drift)) : 0;
  }

  private void checkTimes(PartitionSettings settings) {
    CoreSettings core = settings.core();
    in.check(
        core.electionTimeoutMax() > core.electionTimeoutMin(),
        "election-timeout-max",
        "greater than election-timeout-min");
    in.check(
        core.heartbeatInterval() <= core.electionTimeoutMin() / 3,
        "heartbeat-interval",
        "at most a third of election-timeout-min");
    in.check(
        core.writeStallTimeout() >= core.electionTimeoutMin(),
        "write-stall-timeout",
        "at least election-timeout-min");
    in.check(
        settings.restartBackoffMax().compareTo(settings.restartBackoffMin()) >= 0,
        "restart-backoff-max",
        "at least restart-backoff-min");
  }

  private void checkSizes(PartitionSettings settings) {
    CoreSettings core = settings.core();
    in.check(
        core.maxEntryBytes()
            <= Math.max(PayloadLimit.MAX_BYTES, core.maxAppendBytes() - LogEntry.OVERHEAD_BYTES),
        "max-entry-bytes",
        "at most 16 MiB, or 32 bytes less than max-append-bytes");
    in.check(
        core.maxInflightBytes() >= core.maxAppendBytes(),
        "max-inflight-bytes",
        "at least max-append-bytes");
    in.check(
        core.maxUncommittedBytes() >= core.maxWriteBytes(),
        "max-uncommitted-bytes",
        "at least max-write-bytes");
    in.check(
        core.maxUncommittedBytes() - core.tailBytes() <= core.maxApplyBacklogBytes(),
        "max-uncommitted-bytes",
        "at most tail-bytes and max-apply-backlog-bytes together: only entries in memory"
            + " are counted");
    in.check(
        core.maxApplyBacklogBytes() >= core.maxApplyBatchBytes(),
        "max-apply-backlog-bytes",
        "at least max-apply-batch-bytes");
    in.check(core.tailBytes() >= core.maxAppendBytes(), "tail-bytes", "at least max-append-bytes");
    in.check(
        settings.logRetention().followersBytes() >= settings.logRetention().tailBytes(),
        "log-kept-for-followers-bytes",
        "at least log-kept-bytes");
    in.check(
        settings.snapshotEveryBytes() >= core.maxWriteBytes(),
        "log-state-every-bytes",
        "at least max-write-bytes");
    SnapshotSettings snapshots = settings.snapshots();
    in.check(
        snapshots.windowBytes() >= snapshots.chunkBytes(),
        "snapshot-window-bytes",
        "at least snapshot-chunk-bytes");
    in.check(
        snapshots.timeout().compareTo(snapshots.resendAfter().multipliedBy(3)) >= 0,
        "snapshot-timeout",
        "at least three times snapshot-resend-after");
  }

  /** Artery does not send what exceeds its frames: that would be a follower that never follows. */
  private void checkFrame(PartitionSettings settings) {
    if (config.hasPath(FRAME_SIZE)) {
      checkFitsFrame("max-append-bytes", settings.core().maxAppendBytes());
      checkFitsFrame("snapshot-chunk-bytes", settings.snapshots().chunkBytes());
    }
  }

  private void checkFitsFrame(String key, int bytes) {
    long frame = config.getBytes(FRAME_SIZE);
    in.check(
        bytes + FRAME_ROOM <= frame,
        key,
        "at least " + FRAME_ROOM + " bytes below " + FRAME_SIZE + " = " + frame);
  }

  private Duration duration(String key) {
    return in.duration(
        key,
        value -> value.compareTo(Duration.ZERO) > 0 && value.compareTo(Duration.ofDays(365)) <= 0,
        "greater than zero and at most 365 days");
  }

  private int intSize(String key) {
    return in.size(key, 1, Integer.MAX_VALUE / 2);
  }

  private String required(String key) {
    return in.text(key, value -> !value.isBlank(), "set: it has no default");
  }
}
