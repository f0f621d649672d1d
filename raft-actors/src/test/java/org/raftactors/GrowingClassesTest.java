package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.api.AbstractStringAssert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.codec.bounded.Replaying;

/** Two builds of an application read each other's values, or refuse them. */
@SuppressWarnings({"UnusedMethod", "UnusedVariable", "JavaUtilDate"}) // as users write them
class GrowingClassesTest {

  interface Before {
    record Hold(String room, BigDecimal price) {}

    record Done() {}

    record Plan(List<Hold> steps, Map<String, Hold> byRoom, Optional<Hold> last) {}

    record Chain(long number, Optional<Chain> next) {}

    record Found<T>(T item) {}

    record Page(Found<Long> first) {}
  }

  sealed interface Command {
    record Hold(String room, BigDecimal price) implements Command {}

    record Close(String room) implements Command {}

    record Rate(String room, long price) implements Command {}

    enum Signal implements Command {
      STOP
    }
  }

  sealed interface Result {
    record Done() implements Result {}

    record Level(long held) implements Result {}

    record Hold(String room, BigDecimal price) implements Result {}
  }

  record Plan(List<Command> steps, Map<String, Command> byRoom, Optional<Command> last) {}

  sealed interface Link {
    record Chain(long number, Optional<Link> next) implements Link {}

    record End() implements Link {}
  }

  sealed interface Search<T> {
    record Found<T>(T item) implements Search<T> {}

    record Absent<T>() implements Search<T> {}
  }

  record Page(Search<Long> first) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, defaultImpl = Decided.Hold.class)
  sealed interface Decided {
    record Hold(String room, BigDecimal price) implements Decided {}

    record Refund(String room, BigDecimal price) implements Decided {}
  }

  record Booking(String id, @Nullable String note) {}

  record WithCollections(String id, @Nullable String note, List<String> a, Set<Long> b) {}

  private static final BigDecimal PRICE = new BigDecimal("19.90");
  private static final Before.Hold OLD = new Before.Hold("101", PRICE);

  @SuppressWarnings("unchecked")
  private static <T> T read(Codec<T> codec, Object stored) {
    byte[] bytes = Codec.of((Class<Object>) stored.getClass()).encode(stored);
    return codec.decode(bytes, 0, bytes.length);
  }

  private static <T> T read(Class<T> type, Object stored) {
    return read(Codec.of(type), stored);
  }

  private static <T> T result(Class<T> type, Object stored) {
    return read(Codecs.of(Long.class, Long.class, type).result(), stored);
  }

  /** Checks the text that logs and rejections show. */
  private static AbstractStringAssert<?> assertAdvice(Executable reading) {
    return assertThat(assertThrows(CodecException.class, reading).advice());
  }

  @Test
  void valueWithoutAName_isReadAsTheOnlyClassThatFits() {
    var hold = new Command.Hold("101", PRICE);

    assertThat(read(Command.class, OLD)).isEqualTo(hold);
    assertThat(result(Result.class, OLD)).isEqualTo(new Result.Hold("101", PRICE));
    assertThat(read(Plan.class, new Before.Plan(List.of(OLD), Map.of("a", OLD), Optional.of(OLD))))
        .isEqualTo(new Plan(List.of(hold), Map.of("a", hold), Optional.of(hold)));
    assertThat(read(Page.class, new Before.Page(new Before.Found<>(5L))))
        .isEqualTo(new Page(new Search.Found<>(5L)));
    assertThat(read(Link.class, new Before.Done())).isEqualTo(new Link.End());
  }

  @Test
  void valueWithoutAName_isReadOnceForEachLevel() {
    var old = new Before.Chain(0, Optional.empty());
    var expected = new Link.Chain(0, Optional.empty());
    for (int i = 1; i < 60; i++) {
      old = new Before.Chain(i, Optional.of(old));
      expected = new Link.Chain(i, Optional.of(expected));
    }

    assertThat(read(Link.class, old)).isEqualTo(expected);
  }

  @Test
  void valueWithoutAName_isReadAlikeInACommittedEntry() {
    Replaying.begin();
    try {
      assertThat(read(Command.class, OLD)).isEqualTo(new Command.Hold("101", PRICE));
      assertAdvice(() -> read(Command.class, new Before.Hold("101", BigDecimal.TEN)))
          .contains("defaultImpl");
    } finally {
      Replaying.end();
    }
  }

  @Test
  void valueWithoutAName_isRefusedWithARemedy_unlessExactlyOneClassFits() {
    assertAdvice(() -> read(Command.class, new Before.Hold("101", BigDecimal.TEN)))
        .contains("names no class", "Hold", "Rate", "defaultImpl");
    assertAdvice(() -> result(Result.class, new Booking("a", null))).contains("fits none");
    assertThat(read(Decided.class, OLD)).isEqualTo(new Decided.Hold("101", PRICE));
  }

  @Test
  void unknownName_isNeverReadAsAnotherClass() {
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Hold(String room, BigDecimal price) {}
    var rate = new Command.Rate("101", 5);

    for (Class<?> type : List.of(Result.class, Decided.class, Before.Hold.class, Hold.class)) {
      assertAdvice(() -> read(type, rate)).contains("name");
      assertAdvice(() -> result(type, rate)).contains("name");
    }
  }

  @Test
  void earlierBuild_readsItsRecord_afterThatHasJoinedASealedType() {
    assertThat(read(Before.Hold.class, new Command.Hold("101", PRICE))).isEqualTo(OLD);
    assertThat(result(Before.Hold.class, new Result.Hold("101", PRICE))).isEqualTo(OLD);
  }

  static final class Bean {
    public String id = "";
  }

  @Test
  void addedCollection_isSkippedByTheEarlierBuild_whileItIsEmpty() {
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tolerant(String id) {}
    var empty = new WithCollections("a", null, List.of(), Set.of());

    assertThat(read(Booking.class, empty)).isEqualTo(new Booking("a", null));
    assertThat(read(Tolerant.class, empty).id()).isEqualTo("a");
    assertThat(read(Bean.class, empty).id).isEqualTo("a");
    for (Class<?> type : List.of(Booking.class, Tolerant.class, Bean.class)) {
      for (WithCollections filled :
          List.of(
              new WithCollections("a", null, List.of(""), Set.of()),
              new WithCollections("a", null, List.of(), Set.of(0L)))) {
        assertAdvice(() -> read(type, filled)).contains("stored field");
      }
    }
  }

  @Test
  void addedRecordWithoutValues_isNeverErasedByTheEarlierBuild() {
    record Block(Optional<String> reason) {}
    record Later(String id, Optional<Block> block) {}
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tolerant(String id) {}
    var blocked = new Later("a", Optional.of(new Block(Optional.empty())));

    for (Class<?> type : List.of(Booking.class, Tolerant.class, Bean.class)) {
      assertAdvice(() -> read(type, blocked)).contains("stored field");
    }
  }

  @Test
  void emptyCollection_isNeverReadAsNull() {
    record Items(List<String> items) {}
    record Lines(List<String> lines) {}

    assertThat(read(Items.class, new Items(List.of())).items()).isEmpty();
    assertAdvice(() -> read(Lines.class, new Items(List.of()))).contains("renamed field");
  }

  @Test
  void renamedFieldOfAResult_isRefused_whileANewFieldIsSkipped() {
    record Renamed(String id, String remark) {}
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tolerant(String id, String remark) {}
    record Earlier(String id, Optional<String> remark) {}
    var noted = new Booking("a", "b");

    for (Class<?> type : List.of(Renamed.class, Tolerant.class)) {
      assertAdvice(() -> result(type, noted)).contains("\"remark\"", "@JsonProperty", "Optional");
      assertThat(result(type, new Booking("a", null))).isNotNull();
    }
    assertThat(result(Earlier.class, noted).remark()).isEmpty();
  }

  @Test
  void changedType_isRefusedByEveryCodec_ifItsValueWouldChange() {
    record Hold(String room, long price) {}

    for (Codec<Hold> codec :
        List.of(
            CborCodec.of(Hold.class),
            CborCodec.evolving(Hold.class),
            CborCodec.forScala(Hold.class))) {
      assertAdvice(() -> read(codec, OLD)).contains("\"price\"");
    }
  }

  @Test
  void storedText_isNeverReadAsNull() {
    record Numbered(Long id) {}

    assertAdvice(() -> read(CborCodec.evolving(Numbered.class), new Booking("null", null)))
        .contains("\"id\"");
  }

  @Test
  void olderCodecs_readWhatTheyKeep() {
    record Hold(int room, String price, long added) {}
    record Times(Date date, Instant instant) {}
    var times = new Times(new Date(5), Instant.ofEpochSecond(7));
    List<Codec<Times>> codecs = List.of(CborCodec.of(Times.class), CborCodec.evolving(Times.class));

    assertThat(read(CborCodec.evolving(Hold.class), OLD)).isEqualTo(new Hold(101, "19.90", 0));
    for (Codec<Times> writing : codecs) {
      byte[] bytes = writing.encode(times);
      assertThat(codecs).allMatch(it -> it.decode(bytes, 0, bytes.length).equals(times));
    }
  }

  @Test
  void committedEntry_isReadAsItAlwaysWas() {
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Skipping(String room) {}
    record Rounding(String room, long price) {}

    Replaying.begin();
    try {
      assertThat(read(Skipping.class, OLD)).isEqualTo(new Skipping("101"));
      assertThat(read(CborCodec.evolving(Rounding.class), OLD).price()).isEqualTo(19);
      assertThat(read(Decided.class, new Command.Rate("101", 5))).isInstanceOf(Decided.Hold.class);
    } finally {
      Replaying.end();
    }
  }
}
