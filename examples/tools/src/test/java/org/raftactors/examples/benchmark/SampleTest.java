package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SampleTest {

  @ParameterizedTest
  @ValueSource(ints = {8, 15, 256})
  void commandsOfALoad_cannotBeCompressed(int bytes) throws IOException {
    Sample sample = Sample.over(new byte[bytes]);
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(compressed)) {
      for (long number = 1; number <= 1000; number++) {
        out.write(Sample.CODEC.encode(sample.next(number)));
        assertThat(sample.number()).isEqualTo(number);
      }
    }

    assertThat(compressed.size()).isGreaterThan(1000 * (bytes - Sample.MIN_BYTES));
  }
}
