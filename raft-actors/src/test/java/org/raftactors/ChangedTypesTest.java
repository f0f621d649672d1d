package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Shape;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.codec.bounded.Replaying;

/** One class writes a value, and a changed class reads it as it was written, or refuses it. */
@SuppressWarnings({"ArrayRecordComponent", "JavaUtilDate", "UnusedMethod", "UnusedVariable"})
class ChangedTypesTest {

  private static final String SECRET = "secret";
  private static final BigDecimal PRICE = new BigDecimal("19.99");
  private static final Instant NOON = Instant.parse("2027-01-02T12:00:00.123Z");

  enum Status {
    OPEN,
    PAID
  }

  record Any(@Nullable Object amount) {}

  record Whole(long amount) {}

  record Cents(@JsonValue long value) {}

  record Rate(@JsonValue double value) {}

  @SuppressWarnings("unchecked")
  private static byte[] write(Object value) {
    return Codec.of((Class<Object>) value.getClass()).encode(value);
  }

  private static <T> T read(Codec<T> codec, byte[] bytes) {
    return codec.decode(bytes, 0, bytes.length);
  }

  private static <T> T readAs(Class<T> type, Object written) {
    return read(Codec.of(type), write(written));
  }

  private static void assertRefused(Object written, Class<?> type, String... words) {
    assertThatThrownBy(() -> readAs(type, written), "%s as %s", written, type)
        .isInstanceOfSatisfying(
            CodecException.class,
            e ->
                assertThat(e.advice())
                    .contains(type.getTypeName())
                    .contains(words)
                    .doesNotContain(SECRET, "19.99"));
  }

  /** Stores each value in the field "amount". */
  private static void assertFieldRefuses(Class<?> type, Object... stored) {
    for (Object each : stored) {
      assertRefused(new Any(each), type, "\"amount\"", "migration");
    }
  }

  @Test
  void fieldOfAnotherType_isRefusedWithClassFieldAndRemedy() {
    record Small(int amount) {}
    record Tiny(byte amount) {}
    record Floating(double amount) {}
    record Single(float amount) {}
    record Decimal(BigDecimal amount) {}
    record Big(BigInteger amount) {}
    record Flag(boolean amount) {}
    record Letter(char amount) {}
    record Text(String amount) {}
    record Binary(byte[] amount) {}
    record Coded(Status amount) {}
    record Id(UUID amount) {}
    Duration span = Duration.ofSeconds(30);
    assertFieldRefuses(Whole.class, PRICE, 0.99, "", "7", SECRET, true, NOON, span, List.of(1));
    assertFieldRefuses(Whole.class, Double.NaN, 1e19, BigInteger.TWO.pow(63), Map.of());
    assertFieldRefuses(Small.class, 5_000_000_000L);
    assertFieldRefuses(Tiny.class, 200);
    assertFieldRefuses(Floating.class, (1L << 53) + 1, new BigDecimal("1.000000000000000001"));
    assertFieldRefuses(Floating.class, "NaN", span, new BigDecimal("1e400"));
    assertFieldRefuses(Single.class, 0.1, 1e300, 16_777_217);
    assertFieldRefuses(Decimal.class, "1.5", "", Double.NaN);
    assertFieldRefuses(Big.class, PRICE);
    assertFieldRefuses(Flag.class, -1, 0, "true", "");
    assertFieldRefuses(Letter.class, 65, "", "ab");
    assertFieldRefuses(Text.class, 5, PRICE, true, new UUID(1, 2), new byte[1]);
    assertFieldRefuses(Binary.class, "YWJj", List.of(200));
    assertFieldRefuses(Coded.class, 1, "1", " PAID");
    assertFieldRefuses(Id.class, "AAAAAAAAAAAAAAAAAAAAAA==", "");
  }

  @Test
  void timeOfAnotherType_isRefused() {
    record Moment(Instant amount) {}
    record Length(Duration amount) {}
    record Day(LocalDate amount) {}
    record Local(LocalDateTime amount) {}
    record Old(Date amount) {}
    record Days(Period amount) {}
    OffsetDateTime east = NOON.atOffset(ZoneOffset.ofHours(2));
    assertFieldRefuses(Moment.class, 1_790_000_000_000L, PRICE, 0.5, "1790000000", "", east);
    assertFieldRefuses(Moment.class, Duration.ofDays(3_650), Duration.ZERO);
    assertFieldRefuses(Length.class, 30_000, PRICE, Period.ofDays(14));
    assertFieldRefuses(Day.class, 14, NOON, east.toLocalDateTime(), List.of(), List.of(1, 2, 3.5));
    assertFieldRefuses(Local.class, NOON, east, 5);
    assertFieldRefuses(Old.class, 1_790_000_000L, NOON.plusNanos(1), east, east.toLocalDate());
    assertFieldRefuses(Days.class, 14);
  }

  /** Release 0.6.0 stored such a value, which cannot be told from a LocalDate. */
  @Test
  void dateOfSqlInAFieldOfDate_isReadByTheRemedyOfItsRefusal() {
    record Wrong(Date amount) {}
    record Right(@JsonFormat(lenient = OptBoolean.TRUE) Date amount) {}
    Wrong written = new Wrong(java.sql.Date.valueOf("2027-01-02"));
    assertRefused(written, Wrong.class, "java.sql.Date", "lenient = TRUE");
    assertThat(readAs(Right.class, written).amount())
        .isEqualTo(Instant.parse("2027-01-02T00:00:00Z"));
  }

  @Test
  void contentOfAnotherType_isRefused() {
    record Many(List<Long> amount) {}
    record Texts(List<String> amount, String[] more) {}
    record Array(long[] amount) {}
    record Maybe(Optional<Long> amount) {}
    record MaybeLong(OptionalLong amount) {}
    record Unique(Set<List<Long>> amount) {}
    record States(EnumSet<Status> amount) {}
    record ByNumber(Map<Long, Long> amount) {}
    record ByPrice(SortedMap<BigDecimal, Long> amount) {}
    record ByStatus(Map<Status, Long> amount) {}
    record Box<T>(T content) {}
    record Boxed(Box<Long> amount) {}
    record Wrapped(Cents amount) {}
    record Rated(Rate amount) {}
    assertFieldRefuses(Many.class, List.of(1, PRICE), 5, "");
    assertFieldRefuses(Texts.class, List.of(5), SECRET, "");
    assertFieldRefuses(Array.class, List.of(1, PRICE), Arrays.asList(1, null), List.of("7"), 5, "");
    assertFieldRefuses(Maybe.class, PRICE, "");
    assertFieldRefuses(MaybeLong.class, PRICE, "");
    assertFieldRefuses(Unique.class, List.of(List.of(1), List.of(2), List.of(1)));
    assertFieldRefuses(States.class, List.of("PAID", "PAID"), List.of(1));
    assertFieldRefuses(ByNumber.class, Map.of("007", 1), Map.of(SECRET, 1), Map.of(1, PRICE), "");
    assertFieldRefuses(ByPrice.class, Map.of("1.0", 1, "1.00", 2));
    assertFieldRefuses(ByStatus.class, Map.of(1, 1));
    assertFieldRefuses(Wrapped.class, PRICE, "007", "");
    assertFieldRefuses(Rated.class, new BigDecimal("1.000000000000000001"), (1L << 53) + 1);
    assertRefused(new Any(new Box<>(PRICE)), Boxed.class, "\"content\"");
  }

  @Test
  void wholeRowOfAnotherType_isRefused() {
    assertRefused(PRICE, Long.class, "old type");
    assertRefused(PRICE, long.class, "old type");
    assertRefused(5L, Instant.class, "old type");
    assertRefused(1, Status.class, "old type");
    assertRefused(1, Boolean.class, "old type");
    assertRefused(new Whole(5), Long.class, "old type");
    assertRefused(5L, Whole.class, "old type");
    assertThatThrownBy(() -> readAs(String.class, new Whole(5))).hasMessageContaining("no String");
  }

  @Test
  void wholeRowOfALong_isReadAtEachLength() {
    for (int shift = 0; shift < 64; shift++) {
      long power = 1L << shift;
      for (long number : List.of(power, power - 1, -power, ~power, 23L + shift, -24L - shift)) {
        assertThat(readAs(Long.class, number)).isEqualTo(number);
      }
    }
    for (String hex : List.of("", "18", "0505", "1b8000000000000000", "3b8000000000000000", "1c")) {
      assertThatThrownBy(() -> read(Codec.of(Long.class), HexFormat.of().parseHex(hex)), hex)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void storedNull_doesNotBecomeZero() {
    byte[] bytes = CborCodec.of(Any.class).encode(new Any(null));
    assertThatThrownBy(() -> read(Codec.of(Whole.class), bytes))
        .hasMessageContainingAll("\"amount\"", "null");
  }

  @Test
  void conversionThatKeepsTheMeaning_goesOnWorking() {
    record Text(String amount) {}
    record Coded(Status amount) {}
    record Id(UUID amount) {}
    record Unique(Set<Long> amount) {}
    record Array(long[] amount) {}
    record Maybe(Optional<Long> amount) {}
    UUID id = new UUID(1, 2);
    assertThat(readAs(Long.class, 5)).isEqualTo(5);
    assertThat(readAs(Integer.class, 5L)).isEqualTo(5);
    assertThat(readAs(Long.class, new BigDecimal("20.00"))).isEqualTo(20);
    assertThat(readAs(BigDecimal.class, 5L)).isEqualTo("5");
    assertThat(readAs(BigDecimal.class, 19.99)).isEqualTo(PRICE);
    assertThat(readAs(Double.class, PRICE)).isEqualTo(19.99);
    assertThat(readAs(Double.class, 0.5f)).isEqualTo(0.5);
    assertThat(readAs(Cents.class, 5)).isEqualTo(new Cents(5));
    assertThat(readAs(Instant.class, Date.from(NOON))).isEqualTo(NOON);
    assertThat(readAs(Date.class, NOON)).isEqualTo(Date.from(NOON));
    assertThat(readAs(OffsetDateTime.class, NOON).toInstant()).isEqualTo(NOON);
    assertThat(readAs(Text.class, new Any(Status.PAID)).amount()).isEqualTo("PAID");
    assertThat(readAs(Coded.class, new Any("PAID")).amount()).isEqualTo(Status.PAID);
    assertThat(readAs(Id.class, new Any(id.toString())).amount()).isEqualTo(id);
    assertThat(readAs(Unique.class, new Any(List.of(2, 1))).amount()).containsExactly(2L, 1L);
    assertThat(readAs(Array.class, new Any(List.of(2, 1))).amount()).containsExactly(2, 1);
    assertThat(readAs(Maybe.class, new Whole(5)).amount()).contains(5L);
  }

  enum Level {
    LOW,
    HIGH;

    @JsonValue
    int code() {
      return this == LOW ? 10 : 20;
    }
  }

  enum Renamed {
    @JsonProperty("OPEN")
    NEW,
    @JsonAlias("PAID")
    SETTLED
  }

  @Test
  void formThatAnAnnotationChooses_isReadByItsOwnClass() {
    record Web(
        @JsonSerialize(using = ToStringSerializer.class) long id,
        @JsonFormat(shape = Shape.STRING) BigDecimal price,
        @JsonSerialize(contentUsing = ToStringSerializer.class) List<Long> ids,
        @JsonFormat(shape = Shape.NUMBER) Status status,
        @JsonFormat(shape = Shape.NUMBER) boolean flag,
        @JsonFormat(pattern = "dd.MM.yyyy HH:mm") LocalDateTime at,
        Map<Level, Level> levels) {}
    record Quoted(@JsonFormat(shape = Shape.STRING) long amount) {}
    var at = LocalDateTime.of(2027, 1, 2, 3, 4);
    var web = new Web(7, PRICE, List.of(8L), Status.PAID, true, at, Map.of(Level.LOW, Level.HIGH));
    assertThat(readAs(Web.class, web)).isEqualTo(web);
    assertThat(readAs(Quoted.class, new Whole(7))).isEqualTo(new Quoted(7));
    assertFieldRefuses(Quoted.class, "007", "", PRICE);
  }

  @Test
  void renamedConstant_isReadByTheRemedyOfItsRefusal() {
    record Coded(Status amount) {}
    assertRefused(new Any(SECRET), Coded.class, "\"amount\"", "constant", "@JsonProperty");
    assertThat(readAs(Renamed.class, Status.OPEN)).isEqualTo(Renamed.NEW);
    assertThat(readAs(Renamed.class, Status.PAID)).isEqualTo(Renamed.SETTLED);
  }

  @Test
  void renamedPrimitive_isReadByTheRemedyOfItsRefusal() {
    record Wrong(long cents) {}
    record Right(@JsonProperty("amount") long cents) {}
    assertRefused(new Whole(5), Wrong.class, "\"cents\"", "old name with @JsonProperty");
    assertThat(readAs(Right.class, new Whole(5)).cents()).isEqualTo(5);
  }

  private static JacksonMigration toVersion2(boolean converts) {
    return new JacksonMigration() {
      @Override
      public int currentVersion() {
        return 2;
      }

      @Override
      public JsonNode transform(int version, JsonNode old) {
        long cents = old.get("amount").decimalValue().movePointRight(2).longValueExact();
        return converts ? ((ObjectNode) old).put("amount", cents) : old;
      }
    };
  }

  @Test
  void changedField_isRefused_unlessTheMigrationConvertsIt() {
    byte[] bytes = write(new Any(PRICE));
    assertThat(read(CborCodec.forJava(Whole.class, toVersion2(true)), bytes).amount())
        .isEqualTo(1999);
    assertThatThrownBy(() -> read(CborCodec.forJava(Whole.class, toVersion2(false)), bytes))
        .hasMessageContaining("\"amount\"");
  }

  private static <T> T migrate(Object written, Class<T> type, Consumer<ObjectNode> change) {
    JacksonMigration migration =
        new JacksonMigration() {
          @Override
          public int currentVersion() {
            return 2;
          }

          @Override
          public JsonNode transform(int version, JsonNode old) {
            change.accept((ObjectNode) old);
            return old;
          }
        };
    return read(CborCodec.forJava(type, migration), write(written));
  }

  @Test
  void migration_mayFillFieldsInAnyFormThatJacksonReads() {
    record Term(Duration length) {}
    record Loan(long amount, Instant since, BigDecimal fee, float rate, List<Term> terms) {}
    Loan loan =
        migrate(
            new Whole(0),
            Loan.class,
            old -> {
              old.put("since", 0).put("fee", "0.50").put("rate", 0.1);
              old.putArray("terms").addObject().put("length", "PT90S");
            });
    List<Term> terms = List.of(new Term(Duration.ofSeconds(90)));
    assertThat(loan).isEqualTo(new Loan(0, Instant.EPOCH, new BigDecimal("0.50"), 0.1f, terms));
  }

  @Test
  void migration_keepsEachItemWithItsElement_whenACollectionSortsItself() {
    record Term(String name, Duration length) {}
    record Terms(List<Term> amount) {
      Terms {
        amount = amount.stream().sorted(Comparator.comparing(Term::name)).toList();
      }
    }
    Object old = new Any(List.of(Map.of("name", "b"), Map.of("name", "a")));
    Terms terms =
        migrate(
            old,
            Terms.class,
            tree -> {
              ((ObjectNode) tree.at("/amount/0")).put("length", 2);
              ((ObjectNode) tree.at("/amount/1")).put("length", 1);
            });
    assertThat(terms.amount())
        .containsExactly(
            new Term("a", Duration.ofSeconds(1)), new Term("b", Duration.ofSeconds(2)));
  }

  @Test
  void migration_excusesNeitherStoredItemsNorLostDigits() {
    record Kept(Status amount, Duration grace) {}
    record Moved(Instant at) {}
    assertThatThrownBy(() -> migrate(new Whole(1), Kept.class, old -> old.put("grace", 1)))
        .hasMessageContaining("\"amount\"");
    assertThatThrownBy(
            () -> migrate(new Whole(5), Moved.class, old -> old.set("at", old.remove("amount"))))
        .hasMessageContaining("\"at\"");
    assertThatThrownBy(() -> migrate(new Whole(5), Whole.class, old -> old.put("amount", 19.99)))
        .hasMessageContaining("\"amount\"");
  }

  @Test
  void keysOfALenientField_areConverted() {
    record Exact(Map<Integer, Long> amount) {}
    record Lenient(@JsonFormat(lenient = OptBoolean.TRUE) Map<Integer, Long> amount) {}
    assertFieldRefuses(Exact.class, Map.of("007", 1));
    assertThat(readAs(Lenient.class, new Any(Map.of("007", 1))).amount()).containsOnlyKeys(7);
  }

  @Test
  void wholeNumberAsKey_becomesAFloatingNumberThatHoldsIt() {
    record Prices(Map<Double, Long> amount) {}
    assertThat(readAs(Prices.class, new Any(Map.of(5L, 1))).amount()).containsOnlyKeys(5.0);
    assertFieldRefuses(Prices.class, Map.of((1L << 53) + 1, 1), Map.of("05", 1));
  }

  @Test
  void oneConvertedItem_isFoundAmongManyOfTheClassesOwnForm() {
    record Texts(@JsonFormat(shape = Shape.STRING) List<Long> amount) {}
    List<String> stored = LongStream.range(0, 1000).mapToObj(it -> "" + (it % 700)).toList();
    assertThat(readAs(Texts.class, new Any(stored)).amount()).hasSize(1000);
    assertFieldRefuses(
        Texts.class, stored.stream().map(it -> it.equals("500") ? "0500" : it).toList());
  }

  @Test
  void timesOfTheFirstCodec_stayReadable() {
    record Times(
        Instant at,
        OffsetDateTime offset,
        ZonedDateTime zoned,
        Duration span,
        LocalDate day,
        LocalDateTime local,
        LocalTime time,
        OffsetTime shifted,
        YearMonth month,
        MonthDay birthday,
        Year year,
        Map<LocalDate, Instant> byDay) {}
    ZonedDateTime utc = NOON.atZone(ZoneOffset.UTC);
    var times =
        new Times(
            NOON,
            utc.toOffsetDateTime(),
            utc,
            Duration.ofDays(14),
            utc.toLocalDate(),
            utc.toLocalDateTime(),
            utc.toLocalTime(),
            utc.toOffsetDateTime().toOffsetTime(),
            YearMonth.from(utc),
            MonthDay.from(utc),
            Year.from(utc),
            Map.of(utc.toLocalDate(), NOON));
    assertThat(read(Codec.of(Times.class), CborCodec.of(Times.class).encode(times)))
        .isEqualTo(times);
    assertThat(readAs(Times.class, times)).isEqualTo(times);
  }

  @Test
  void ambiguousTimesOfTheFirstCodec_areReadByTheRemedyOfTheirRefusal() {
    record Plain(Date date, List<Instant> early) {}
    record Marked(
        @JsonFormat(lenient = OptBoolean.TRUE) Date date,
        @JsonFormat(lenient = OptBoolean.TRUE) List<Instant> early) {}
    var plain = new Plain(Date.from(NOON), List.of(Instant.EPOCH, Instant.ofEpochSecond(-5)));
    var marked = new Marked(plain.date(), plain.early());
    byte[] numbers = CborCodec.of(Plain.class).encode(plain);
    assertThatThrownBy(() -> read(Codec.of(Plain.class), numbers))
        .hasMessageContaining("@JsonFormat(lenient = TRUE)");
    assertThat(read(Codec.of(Marked.class), numbers)).isEqualTo(marked);
    assertThat(write(marked)).isEqualTo(write(plain));
    assertThat(readAs(Marked.class, plain)).isEqualTo(marked);
    assertThat(read(CborCodec.evolving(Date.class), CborCodec.of(Date.class).encode(plain.date())))
        .isEqualTo(readAs(Date.class, plain.date()));
  }

  static class WithSetters {
    private long amount;
    private long limit;

    public long getAmount() {
      return amount;
    }

    public void setAmount(long value) {
      amount = value;
    }

    public long getLimit() {
      return limit;
    }

    public void setLimit(long value) {
      limit = value;
    }
  }

  static class WithFields {
    public long amount;
    public boolean limit;
    public @Nullable WithFields next;
  }

  static class WithDefault {
    public long amount;
    public long limit = 100;
    public @Nullable Long other;
  }

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  static class WithoutZeros extends WithSetters {}

  static class Unwrapping {
    @JsonUnwrapped public WithSetters inner = new WithSetters();
  }

  @JsonDeserialize(builder = Built.Builder.class)
  static final class Built {
    public long amount;
    public long limit;

    @JsonPOJOBuilder(withPrefix = "")
    static final class Builder {
      private final Built built = new Built();

      Builder amount(long value) {
        built.amount = value;
        return this;
      }

      Builder limit(long value) {
        built.limit = value;
        return this;
      }

      Built build() {
        return built;
      }
    }
  }

  @Test
  void missingPrimitive_isRefusedInAnyKindOfClass() {
    record Nested(long amount, boolean limit, Whole next) {}
    record Full(long amount, long limit) {}
    for (Class<?> type : List.of(WithSetters.class, WithFields.class, Built.class)) {
      assertRefused(new Whole(5), type, "\"limit\"", "missing", "Optional");
    }
    assertRefused(new Whole(5), Unwrapping.class, "\"limit\"");
    assertRefused(new Nested(1, true, new Whole(5)), WithFields.class, "\"limit\"");
    assertRefused(Map.of("amount", PRICE, "limit", 1), WithSetters.class, "\"amount\"");
    assertThat(readAs(WithSetters.class, new Full(5, 0)).getAmount()).isEqualTo(5);
    assertThat(readAs(Unwrapping.class, new Full(5, 0)).inner.getAmount()).isEqualTo(5);
    assertThat(readAs(Built.class, new Full(5, 0)).amount).isEqualTo(5);
  }

  @Test
  void missingPrimitive_isRead_ifTheClassHasADefaultOrLeavesZerosOut() {
    assertThat(readAs(WithDefault.class, new Whole(5)).limit).isEqualTo(100);
    assertThat(readAs(WithoutZeros.class, new Whole(5)).getLimit()).isZero();
  }

  static final class Account {
    public long id;

    Account() {}

    public Account(long id) {
      this.id = id;
    }
  }

  record Money(long cents, String currency) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Money ofOldForm(long cents) {
      return new Money(cents, "EUR");
    }
  }

  @Test
  void number_becomesNoClass_unlessACreatorAsksForIt() {
    assertRefused(5L, Account.class, "a whole number");
    assertThat(readAs(Money.class, 5L)).isEqualTo(new Money(5, "EUR"));
  }

  sealed interface Before {
    record Pay(BigDecimal amount) implements Before {}
  }

  sealed interface After {
    record Pay(long amount) implements After {}
  }

  @Test
  void classOfASealedType_followsTheRule() {
    assertRefused(new Before.Pay(PRICE), After.class, "\"amount\"", "After$Pay");
  }

  @Test
  void otherCodecs_refuseALoss() {
    record Big(scala.math.BigInt amount) {}
    record Options(scala.Option<Long> amount) {}
    record Unique(scala.collection.immutable.Set<Long> amount) {}
    byte[] bytes = write(new Any(PRICE));
    for (CborCodec<Whole> codec :
        List.of(
            CborCodec.of(Whole.class),
            CborCodec.evolving(Whole.class).strict(),
            CborCodec.forScala(Whole.class))) {
      assertThatThrownBy(() -> read(codec, bytes)).hasMessageContaining("\"amount\"");
      assertThatThrownBy(() -> read(codec.exact(), bytes)).hasMessageContaining("\"amount\"");
    }
    assertThatThrownBy(() -> read(CborCodec.forScala(Options.class), bytes))
        .hasMessageContaining("\"amount\"");
    Codec<Big> big = CborCodec.forScala(Big.class);
    assertThat(read(big, big.encode(read(big, write(new Whole(5))))).amount().toLong())
        .isEqualTo(5);
    assertThatThrownBy(() -> read(big, bytes)).hasMessageContaining("\"amount\"");
    assertThatThrownBy(() -> read(big, write(new Any("007")))).hasMessageContaining("\"amount\"");
    Codec<Unique> unique = CborCodec.forScala(Unique.class);
    assertThat(read(unique, write(new Any(List.of(1, 2)))).amount().size()).isEqualTo(2);
    assertThatThrownBy(() -> read(unique, write(new Any(List.of(1, 1)))))
        .hasMessageContaining("equal elements");
  }

  @Test
  void resultWithUnknownFields_isStillNotConverted() {
    Codec<Whole> results = Codecs.of(String.class, String.class, Whole.class).result();
    assertThat(read(results, write(Map.of("amount", 5, "more", PRICE))).amount()).isEqualTo(5);
    assertThatThrownBy(() -> read(results, write(new Any(PRICE))))
        .hasMessageContaining("\"amount\"");
  }

  @Test
  void committedEntry_isReadAsBefore() {
    Replaying.begin();
    try {
      assertThat(readAs(Whole.class, new Any(PRICE)).amount()).isEqualTo(19);
      assertThat(readAs(WithSetters.class, new Whole(5)).getLimit()).isZero();
    } finally {
      Replaying.end();
    }
    assertFieldRefuses(Whole.class, PRICE);
  }
}
