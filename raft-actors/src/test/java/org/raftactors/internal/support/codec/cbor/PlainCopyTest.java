package org.raftactors.internal.support.codec.cbor;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.CborCodec;

class PlainCopyTest {

  sealed interface Result {}

  enum Kind {
    DEBIT
  }

  record Line(@Nullable String text, long cents, Kind kind) implements Result {}

  record Lines(@Nullable List<@Nullable Line> lines, int page) implements Result {}

  @SuppressWarnings("NullableOptional") // An application may make this mistake.
  record Nested(@Nullable Optional<Lines> first, List<List<Long>> sums) implements Result {}

  record Scalars(BigDecimal amount, double rate, Float share, UUID id, Instant at, LocalDate day)
      implements Result {}

  record Tags(Set<String> tags) implements Result {}

  private static final Line LINE = new Line("\u00fc\ud83d\ude00", Long.MIN_VALUE, Kind.DEBIT);

  private final CborCodec<Result> codec = CborCodec.forJava(Result.class);

  static Stream<Result> values() {
    return Stream.of(
        LINE,
        new Line(null, 0, Kind.DEBIT),
        new Line("\u20ac".repeat(5000), 0, Kind.DEBIT),
        new Lines(null, 1),
        new Lines(List.of(), 1),
        new Lines(Arrays.asList(LINE, null, LINE), 2),
        new Nested(null, List.of(List.of(1L), List.of())),
        new Nested(Optional.of(new Lines(List.of(LINE), 3)), List.of()),
        new Scalars(
            new BigDecimal("9".repeat(5000) + ".10"),
            -0.0,
            Float.NaN,
            new UUID(1, 2),
            Instant.ofEpochSecond(-1, 1),
            LocalDate.MAX));
  }

  @ParameterizedTest
  @MethodSource("values")
  void copy_equalsTheDecodedValue_unlessTheBytesMightNotFit(Result value) {
    byte[] bytes = codec.encode(value);

    assertThat(copyOf(value, 1 << 20)).isEqualTo(codec.decode(bytes, 0, bytes.length));
    assertThat(copyOf(value, bytes.length - 1)).isNull();
  }

  @Test
  void copy_sharesEverythingButItsLists() {
    List<@Nullable Line> lines = new ArrayList<>(List.of(LINE));
    var value = new Nested(Optional.of(new Lines(lines, 1)), List.of(List.of(1L)));

    var copy = (Nested) Objects.requireNonNull(copyOf(value, 1 << 20));
    lines.clear();

    assertThat(Objects.requireNonNull(copy.first()).orElseThrow().lines())
        .singleElement()
        .isSameAs(LINE);
    assertThat(copy.sums().getFirst()).isInstanceOf(ArrayList.class);
  }

  @Test
  void value_isLeftToTheCodec_ifThatMightRefuseOrChangeIt() {
    assertThat(PlainCopy.of(codec, LINE, 1 << 20)).as("before the first check").isNull();
    assertThat(copyOf(new Tags(Set.of("a")), 1 << 20)).isNull();
    var half = new Line("\ud83d", 0, Kind.DEBIT);
    assertThat(copyOf(new Lines(List.of(LINE, half), 1), 1 << 20)).isNull();
  }

  private @Nullable Object copyOf(Result value, long maxBytes) {
    codec.exactReader().cameBack(value);
    return PlainCopy.of(codec, value, maxBytes);
  }
}
