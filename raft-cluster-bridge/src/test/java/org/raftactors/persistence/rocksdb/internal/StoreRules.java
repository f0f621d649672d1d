package org.raftactors.persistence.rocksdb.internal;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.files.FreeSpace;
import org.raftactors.persistence.rocksdb.internal.files.MarkCheck;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.Mark;
import org.raftactors.persistence.rocksdb.internal.format.StoreIdentity;
import org.raftactors.persistence.rocksdb.internal.format.StorePosition;

/**
 * The parts of the real store that need neither RocksDB nor a thread, made accessible to the model
 * of the store: its settings, its errors, the steps of pressure, the fencing of writers and the
 * comparison with the high-water mark. Each open store has its own instance.
 */
public final class StoreRules {

  /** The name of the file of the high-water mark. */
  public static final String MARK_FILE = MarkFile.FILE;

  /** The time between two measurements of the free space. */
  public static final Duration MEASURING_INTERVAL = Duration.ofNanos(FreeSpace.INTERVAL_NANOS);

  /**
   * A high-water mark.
   *
   * @param count the number of marks that the store has had, including this mark
   * @param history identifies the batch among all batches with its number
   */
  public record HighMark(long count, boolean clean, UUID storeId, long batch, long history) {

    private StorePosition position() {
      return new StorePosition(batch, history);
    }
  }

  /** Decides which incarnation of an actor may write under one persistence id. */
  public static final class Fence {
    private final PersistenceIdState state;

    /** Begins with the writer of the last stored event, if there is such an event. */
    public Fence(String persistenceId, @Nullable String storedWriter) {
      state = new PersistenceIdState(persistenceId, storedWriter);
    }

    public void recoveryBegins() {
      state.recoveryBegins();
    }

    public boolean mayWrite(String writer) {
      return state.mayWrite(writer);
    }

    public void written(String writer) {
      state.written(writer, 0, 0);
    }
  }

  private final StoreSettings settings;
  private final FreeSpace freeSpace;
  private final DamageWatches watches = new DamageWatches();
  private final WriteTimer timer = new WriteTimer();

  /** Reads and checks the settings at a path of the configuration. */
  public StoreRules(Config config, String configPath) {
    settings = StoreSettings.of(config, configPath);
    freeSpace = new FreeSpace(settings);
    if (!settings.sync()) {
      throw new IllegalArgumentException(configPath + ".sync = off is not modelled");
    }
  }

  /**
   * Compares the last batch of a store with its mark.
   *
   * @param remembered the last mark that was written before that batch; null before the first batch
   * @param mark the content of the file of the mark; null if there is no such file
   */
  public static StoreVerdict verdict(
      UUID storeId,
      long batch,
      long history,
      @Nullable HighMark remembered,
      @Nullable HighMark mark) {
    StorePosition position = new StorePosition(batch, history);
    HistoryEntry entry =
        remembered == null
            ? new HistoryEntry(position, 0, StorePosition.START)
            : new HistoryEntry(position, remembered.count(), remembered.position());
    if (mark == null) {
      return MarkCheck.withoutFile(entry);
    }
    Mark newest = new Mark(mark.count(), mark.clean(), mark.storeId(), mark.position());
    return MarkCheck.withFile(
        new StoreIdentity(storeId, false), entry, new MarkFile.Content(newest, false, 0));
  }

  public Duration markInterval() {
    return settings.markInterval();
  }

  public long maxBatchBytes() {
    return settings.maxBatchBytes();
  }

  public long maxWriteBytes() {
    return settings.maxQueuedBytes();
  }

  /** Returns the pause before the next opening, given the previous pause or zero. */
  public Duration backOffAfter(Duration previous) {
    long doubled = Math.max(settings.reopenBackoffMin().toNanos(), 2 * previous.toNanos());
    return Duration.ofNanos(Math.min(doubled, settings.reopenBackoffMax().toNanos()));
  }

  public StorePressure pressure() {
    return freeSpace.pressure();
  }

  /** Sets the pressure from a measurement of the free space. */
  public void measured(long freeBytes) {
    freeSpace.disk(directory -> freeBytes);
    freeSpace.measure();
  }

  /** Notes that a write or an opening has failed for lack of space. */
  public void exhausted() {
    freeSpace.exhausted();
  }

  public Runnable watch(String persistenceId, Consumer<String> listener) {
    return watches.add(persistenceId, listener);
  }

  public void tellWatchers(String detail) {
    watches.tellAll(detail);
  }

  public void timed(long nanos, long now) {
    timer.record(nanos, now);
  }

  public WriteTimes writeTimes(long now) {
    return timer.snapshot(now);
  }

  public RocksDbStoreException locked() {
    return StoreErrors.locked(settings, "its lock file is held", null);
  }

  public RocksDbStoreException refused(StoreVerdict verdict) {
    return StoreErrors.verdict(settings.directory(), verdict);
  }

  public RocksDbStoreException full(Throwable cause) {
    return StoreErrors.full(settings.directory(), cause);
  }

  public RocksDbStoreException reserved() {
    return StoreErrors.reserved(settings);
  }

  public RocksDbStoreException tooLarge(long bytes) {
    return StoreErrors.tooLarge(settings, bytes);
  }

  public RocksDbStoreException writeFailed(Throwable cause) {
    return StoreErrors.writeFailed(settings.directory(), cause);
  }

  public RocksDbStoreException unavailable(Throwable cause) {
    return StoreErrors.unavailable(settings.directory(), cause);
  }

  public RocksDbStoreException closed() {
    return StoreErrors.closed(settings.directory());
  }

  public RocksDbStoreException error(Reason reason, String message) {
    return StoreErrors.error(reason, settings.directory(), message, null);
  }
}
