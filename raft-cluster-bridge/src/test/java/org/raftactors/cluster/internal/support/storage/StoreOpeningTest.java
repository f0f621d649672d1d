package org.raftactors.cluster.internal.support.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;

class StoreOpeningTest {

  private final AtomicInteger attempts = new AtomicInteger();
  private final AtomicBoolean stopping = new AtomicBoolean();

  private StoreOpening<String> opening(Reason reason, int failures) {
    return opening(reason, failures, Duration.ofHours(1));
  }

  private StoreOpening<String> opening(Reason reason, int failures, Duration closeTimeout) {
    return new StoreOpening<>(
        ProcessEnvironment.real(),
        () -> {
          if (attempts.getAndIncrement() < failures) {
            throw new RocksDbStoreException(reason, null, "planned", null);
          }
          return "open";
        },
        stopping::get,
        1,
        closeTimeout);
  }

  @Test
  void opening_waits_whileTheDiskIsFull() {
    assertThat(opening(Reason.NO_SPACE, 100).await()).isEqualTo("open");
    assertThat(attempts).hasValue(101);
  }

  @Test
  void opening_waitsForTheCloseTimeout_whileTheStoreIsLocked() {
    assertThat(opening(Reason.LOCKED, 100).await()).isEqualTo("open");
    assertThat(attempts).hasValue(101);
    assertThatThrownBy(() -> opening(Reason.LOCKED, 1_000, Duration.ZERO).await())
        .hasMessage("planned");
    assertThat(attempts).hasValue(102);
  }

  @Test
  void otherFailure_endsTheOpeningAtOnce() {
    assertThatThrownBy(() -> opening(Reason.DIRECTORY, 100).await()).hasMessage("planned");
    assertThat(attempts).hasValue(1);
  }

  @Test
  void stop_endsTheWait() {
    stopping.set(true);
    assertThatThrownBy(() -> opening(Reason.NO_SPACE, 100).await()).hasMessage("planned");
    assertThat(attempts).hasValue(1);
  }
}
