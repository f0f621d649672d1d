package org.raftactors.cluster.internal.support.storage;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the store of a node. While its disk is full it waits for room, as a running node does,
 * instead of failing the start: nobody has to be there when the space is back. While another
 * process has the store, it waits as long as that may take to close it. Whatever else is wrong
 * fails the start.
 *
 * @param <S> an open store
 */
public final class StoreOpening<S> {

  private static final Logger LOG = LoggerFactory.getLogger(StoreOpening.class);

  /** Attempts between two lines in the log. */
  private static final int TELL_EVERY = 60;

  private final ProcessEnvironment process;
  private final Supplier<S> store;
  private final BooleanSupplier stopping;
  private final long pauseMillis;
  private final Duration closeTimeout;

  /**
   * Does not open it yet.
   *
   * @param process supplies the clock and the pauses
   * @param store opens it
   * @param stopping gives true once the node is to stop
   * @param pauseMillis between two attempts
   * @param closeTimeout longest wait for the previous process to close the store
   */
  public StoreOpening(
      ProcessEnvironment process,
      Supplier<S> store,
      BooleanSupplier stopping,
      long pauseMillis,
      Duration closeTimeout) {
    this.process = process;
    this.store = store;
    this.stopping = stopping;
    this.pauseMillis = pauseMillis;
    this.closeTimeout = closeTimeout;
  }

  /**
   * Blocks until it is open.
   *
   * @throws RocksDbStoreException if it cannot be opened, or the node stops meanwhile
   */
  public S await() {
    long begin = process.nanoTime();
    for (int attempt = 0; ; attempt++) {
      try {
        return store.get();
      } catch (RocksDbStoreException e) {
        boolean full = e.reason() == Reason.NO_SPACE;
        boolean closing =
            e.reason() == Reason.LOCKED && process.nanoTime() - begin < closeTimeout.toNanos();
        if (!(full || closing) || stopping.getAsBoolean()) {
          throw e;
        }
        if (attempt % TELL_EVERY == 0) {
          tell(full, e);
        }
        pause(e);
      }
    }
  }

  private void tell(boolean full, RocksDbStoreException reason) {
    if (full) {
      LOG.error("the node waits with its start until there is room: {}", reason.getMessage());
    } else {
      LOG.warn(
          "the node waits up to {} for the process before it to close the store: {}",
          closeTimeout,
          reason.getMessage());
    }
  }

  private void pause(RocksDbStoreException reason) {
    try {
      process.sleep(Duration.ofMillis(pauseMillis));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw reason;
    }
  }
}
