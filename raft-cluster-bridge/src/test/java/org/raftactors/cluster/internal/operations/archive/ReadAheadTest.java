package org.raftactors.cluster.internal.operations.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReadAheadTest {

  @Test
  void reads_overlapUpToTheWidthAndFailInTheirTurn() throws IOException {
    History history = new History();
    history.stretch(9, History.P1);
    AtomicInteger begun = new AtomicInteger();
    var allBegun = new CompletableFuture<Boolean>().orTimeout(60, TimeUnit.SECONDS);
    var reads =
        new ReadAhead<>(
            history.written,
            4,
            name -> {
              if (begun.incrementAndGet() == 4) {
                allBegun.complete(true);
              }
              if (allBegun.join() && name.number() == 3) {
                throw new DamagedObjectException(name, "it is torn", null);
              }
              return name.number();
            });

    assertThat(reads.next()).isEqualTo(1);
    assertThat(begun).hasValue(4);
    assertThat(reads.next()).isEqualTo(2);
    assertThatThrownBy(reads::next).isInstanceOf(DamagedObjectException.class);
  }
}
