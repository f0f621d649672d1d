package org.raftactors.cluster.internal.operations.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.commands.archive.Page;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.codec.EntryPages;
import org.raftactors.internal.support.util.Hashes;
import org.raftactors.testkit.fuzz.DecoderFuzz;

class FuzzedSegmentsTest {

  private static final long SEED = Long.getLong("fuzz.seed", 20261121);
  private static final int CASES = Integer.getInteger("fuzz.cases", 3_000);

  private static Segment sample() throws IOException {
    History history = new History();
    history.write(History.P1).write(History.P2).store(true);
    history.base(History.P1);
    history.lines.skip(History.P2, History.at(9), 5);
    return history.write(History.P1).write(History.P2).segment(true);
  }

  private static byte[] bytesOf(Segment segment) {
    try {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      segment.encode().forEach(out::writeBytes);
      return out.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes the checksum and the hash fit, so that the decoder meets the damaged fields. */
  private static byte[] repair(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    int length = bytes.length < 16 ? -1 : buffer.getInt(12);
    if (length >= 0 && length <= bytes.length - 52) {
      CRC32C crc = new CRC32C();
      crc.update(bytes, 0, 16 + length);
      buffer.putInt(16 + length, (int) crc.getValue());
      buffer.put(
          bytes.length - 32, Hashes.sha256().digest(Arrays.copyOf(bytes, bytes.length - 32)));
    }
    return bytes;
  }

  @Test
  void damagedSegments_areRefusedOrReadWithoutHarm() throws IOException {
    Segment sample = sample();
    SegmentName name = sample.table().name();

    int decoded =
        DecoderFuzz.of(
                FuzzedSegmentsTest::bytesOf,
                bytes -> Segment.read(new ByteArrayInputStream(bytes), name, true),
                List.of(sample))
            .refusing(IOException.class)
            .repairing(FuzzedSegmentsTest::repair)
            .allocating(
                600 << 10) // A text may claim 64 KiB, for which the JDK allocates six times that.
            .readingMoreThanItWrites()
            .run(SEED, CASES);

    assertThat(decoded).isPositive();
  }

  @Test
  void damagedPages_areRefusedOrReadWithoutHarm() {
    LogPosition previous = new LogPosition(6, 1);
    List<LogEntry> entries =
        List.of(
            new LogEntry(7, 1, 5, EntryKind.COMMAND, Payload.of(new byte[] {1, 2, 3})),
            new LogEntry(8, 2, 6, EntryKind.COMMAND, Payload.of(new byte[40])));

    DecoderFuzz.of(
            EntryPages::encode,
            bytes -> new Page(History.P1, previous, bytes).entries(),
            List.of(entries))
        .refusing(IOException.class)
        .readingMoreThanItWrites()
        .run(SEED, CASES);
  }

  @Test
  void changedOrMissingByte_isDamage() throws IOException {
    Segment sample = sample();
    byte[] whole = bytesOf(sample);
    for (int at = 0; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 1;
      for (byte[] bytes : List.of(flipped, Arrays.copyOf(whole, at))) {
        assertThatThrownBy(
                () -> Segment.read(new ByteArrayInputStream(bytes), sample.table().name(), true))
            .as("at %d", at)
            .isInstanceOf(DamagedObjectException.class);
      }
    }
  }

  @Test
  void laterVersion_isRefusedButNoDamage() throws IOException {
    Segment sample = sample();
    byte[] bytes = bytesOf(sample);
    bytes[11] = 2;

    assertThatThrownBy(
            () ->
                Segment.read(new ByteArrayInputStream(repair(bytes)), sample.table().name(), false))
        .isNotInstanceOf(DamagedObjectException.class)
        .hasMessageContaining("version 2, and this release reads version 1");
  }

  @Test
  void format_keepsItsBytesAndNames() throws IOException {
    Segment sample = sample();
    byte[] bytes = bytesOf(sample);

    assertThat(new String(bytes, 0, 8, StandardCharsets.US_ASCII)).isEqualTo("RaftArch");
    assertThat(
            sample.table().name()
                + " "
                + HexFormat.of().formatHex(bytes, bytes.length - 8, bytes.length))
        .isEqualTo("segment.000001.0000000002.20000.000f4243.000f4241.fn 075c4465d60a60cd");
    assertThat(Segment.read(new ByteArrayInputStream(bytes), sample.table().name(), false).table())
        .isEqualTo(sample.table());
  }
}
