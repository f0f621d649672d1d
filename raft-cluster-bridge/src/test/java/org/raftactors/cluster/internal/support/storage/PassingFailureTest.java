package org.raftactors.cluster.internal.support.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;

class PassingFailureTest {

  private static boolean isPassing(Reason reason) {
    RocksDbStoreException store = new RocksDbStoreException(reason, Path.of("x"), "at x", null);
    return PassingFailure.isIn(new IllegalStateException("not started", store));
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCKED", "IO", "UNAVAILABLE"})
  void busyOrUnreachableStore_mayOpenLater(Reason reason) {
    assertThat(isPassing(reason)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"CONFIGURATION", "DIRECTORY", "FORMAT", "CORRUPTED"})
  void failureThatNeedsAnOperator_doesNotPass(Reason reason) {
    assertThat(isPassing(reason)).isFalse();
  }
}
