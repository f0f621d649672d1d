package org.raftactors.state.internal.storage;

import java.util.function.LongSupplier;

/** Gives the tests of other packages real RocksDB with a simulated figure of the free space. */
public final class SimulatedRoom {

  private SimulatedRoom() {}

  /** Makes a storage that asks a function for the free bytes of its disk. */
  public static RocksStorage storage(RocksSettings settings, LongSupplier free) {
    return new RocksStorage(settings, null, free, false);
  }
}
