package org.raftactors.internal.support.codec.cbor;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
    DEBIT,
    CREDIT
  }

  record Line(@Nullable String text, long cents, Kind kind) implements Result {}

  record Lines(@Nullable List<@Nullable Line> lines, int page) implements Result {}

  @SuppressWarnings("NullableOptional") // An application may make this mistake.
  record Nested(@Nullable Optional<Lines> first, List<List<Long>> sums) implements Result {}

  record Scalars(BigDecimal amount, double rate, Float share, UUID id, Instant at, LocalDate day)
      implements Result {}

  record Tags(Set<String> tags, Set<Kind> kinds) implements Result {}

  record Named(Map<@Nullable String, @Nullable Line> lines, Map<Long, Map<Kind, List<UUID>>> ids)
      implements Result {}

  record Times(LocalDateTime local, LocalTime time, OffsetDateTime offset, Duration length)
      implements Result {}

  record Guarded(List<Line> lines, int page) implements Result {
    Guarded {
      lines = List.copyOf(lines);
    }
  }

  record Doubling(long cents) implements Result {
    Doubling {
      cents = Math.multiplyExact(cents, 2);
    }
  }

  record Mutable(Deque<String> texts) implements Result {}

  /** Jackson writes this as a map, which it cannot read as a record. */
  record Pair(String left, String right) implements Map.Entry<String, String> {
    @Override
    public String getKey() {
      return left;
    }

    @Override
    public String getValue() {
      return right;
    }

    @Override
    public String setValue(String value) {
      throw new UnsupportedOperationException();
    }
  }

  record Pairs(List<Pair> pairs) implements Result {}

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
            LocalDate.MAX),
        new Tags(Set.of("c", "a", "d", "b", "e"), new HashSet<>(List.of(Kind.values()))),
        new Tags(new LinkedHashSet<>(List.of("b", "a")), Set.of()),
        new Named(Collections.singletonMap("none", null), Map.of()),
        new Named(
            new TreeMap<>(Map.of("c", LINE, "a", LINE, "b", LINE)).reversed(),
            Map.of(
                7L,
                Map.of(),
                2L,
                Map.of(),
                30L,
                Map.of(),
                -1L,
                Map.of(Kind.DEBIT, List.of(new UUID(1, 2))))),
        new Times(
            LocalDateTime.MAX,
            LocalTime.MAX,
            OffsetDateTime.parse("2027-01-08T10:00:00.000000001-09:30"),
            Duration.ofSeconds(-5, 1)),
        new Guarded(List.of(LINE), 1));
  }

  @ParameterizedTest
  @MethodSource("values")
  void copy_equalsTheDecodedValue_unlessTheBytesMightNotFit(Result value) {
    byte[] bytes = codec.encode(value);

    Result decoded = codec.decode(bytes, 0, bytes.length);
    assertThat(copyOf(value, 1 << 20)).isEqualTo(decoded).hasToString(decoded.toString());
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
  void copy_hasItsOwnSetsAndMaps() {
    Set<String> tags = new HashSet<>(Set.of("a"));
    List<UUID> ids = new ArrayList<>(List.of(new UUID(1, 2)));
    Map<@Nullable String, @Nullable Line> lines = new HashMap<>(Map.of("a", LINE));
    var tagged = new Tags(tags, Set.of());
    var named = new Named(lines, Map.of(1L, Map.of(Kind.DEBIT, ids)));
    String before = List.of(tagged, named).toString();

    List<?> copies = Arrays.asList(copyOf(tagged, 1 << 20), copyOf(named, 1 << 20));
    tags.clear();
    ids.clear();
    lines.clear();

    assertThat(copies).hasToString(before);
  }

  @Test
  void value_isLeftToTheCodec_ifThatMightRefuseOrChangeIt() {
    assertThat(PlainCopy.of(codec, LINE, 1 << 20)).as("before the first check").isNull();
    assertThat(PlainCopy.of(codec, new Guarded(List.of(), 1), 1 << 20)).isNull();
    assertThat(copyOf(new Mutable(new ArrayDeque<>()), 1 << 20)).isNull();
    assertThat(copyOf(new Doubling(1), 1 << 20)).isNull();
    assertThat(copyOf(new Doubling(Long.MAX_VALUE / 2), 1 << 20)).isNull();
    assertThat(copyOf(new Named(Collections.singletonMap(null, LINE), Map.of()), 1 << 20)).isNull();
    assertThat(copyOf(new Pairs(List.of(new Pair("a", "b"))), 1 << 20)).isNull();
    var half = new Line("\ud83d", 0, Kind.DEBIT);
    assertThat(copyOf(new Lines(List.of(LINE, half), 1), 1 << 20)).isNull();
  }

  private @Nullable Object copyOf(Result value, long maxBytes) {
    codec.exactReader().cameBack(value);
    return PlainCopy.of(codec, value, maxBytes);
  }
}
