package org.raftactors.internal.support.codec.bounded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectWriter;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.Codec;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.support.codec.cbor.CborMappers;

class LargeValuesTest {

  record Box(Object content) {}

  record Names(Map<String, Integer> counts) {}

  private static final int LIMIT = 100_000;
  private static final Codec<Box> BOX = Codec.of(Box.class);

  private static long allocated() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  private static <T> void assertRefusedCheaply(Codec<T> codec, T value) {
    Runnable refusal =
        () ->
            assertThatThrownBy(() -> CodecCalls.encode(codec, value, LIMIT))
                .isInstanceOf(ValueTooLargeException.class)
                .hasMessageEndingWith("bytes: it must have at most " + LIMIT);
    refusal.run(); // This loads the classes.
    long before = allocated();
    refusal.run();
    assertThat(allocated() - before).isLessThan(4 << 20);
  }

  @Test
  void largeValue_isRefused_withoutACopy() {
    String text = "x".repeat(12 << 20);
    byte[] bytes = new byte[12 << 20];

    assertRefusedCheaply(PlainCodecs.BYTES, bytes);
    assertRefusedCheaply(PlainCodecs.TEXT, text);
    assertRefusedCheaply(new KeyedCodec<>(Codec.of(String.class), any -> ""), text);
    assertRefusedCheaply(Codec.of(Names.class), new Names(Map.of(text, 1)));
    for (Object content : List.of(text, bytes, List.of(text), Map.of(text, 1), new int[12 << 20])) {
      assertRefusedCheaply(BOX, new Box(content));
    }
  }

  @Test
  void smallObjectWithEndlessBytes_isRefused() {
    Object shared = "leaf";
    for (int level = 0; level < 5; level++) {
      shared = Collections.nCopies(10_000, shared);
    }
    assertRefusedCheaply(BOX, new Box(shared));
  }

  @Test
  void limit_isExact() {
    for (String text : List.of("a".repeat(50_000), "\u00e4\u20ac\ud83d\ude00".repeat(9_000))) {
      assertExact(BOX, new Box(text));
      assertExact(PlainCodecs.TEXT, text + "\ud800");
    }
    assertExact(PlainCodecs.BYTES, new byte[7]);
  }

  private static <T> void assertExact(Codec<T> codec, T value) {
    byte[] bytes = codec.encode(value);

    assertThat(CodecCalls.encode(codec, value, bytes.length)).isEqualTo(bytes);
    assertThatThrownBy(() -> CodecCalls.encode(codec, value, bytes.length - 1))
        .hasMessageContaining("has " + bytes.length + " bytes");
  }

  @Test
  void bytes_areThoseThatJacksonWrites() throws IOException {
    ObjectWriter jackson = CborMappers.forRecords().writerFor(Box.class);
    for (int size : List.of(0, 23, 24, 3_996, 4_000, 16_000, 16_001, 70_000)) {
      String text = "\u00e4".repeat(size);
      Box box =
          new Box(
              List.of(
                  text, new byte[size], new long[size], Map.of(text, 1.5), new BigDecimal("1.50")));
      assertThat(BOX.encode(box)).isEqualTo(jackson.writeValueAsBytes(box));
    }
  }
}
