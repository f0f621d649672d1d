package org.raftactors;

import static com.fasterxml.jackson.annotation.JsonProperty.Access.READ_ONLY;
import static com.fasterxml.jackson.annotation.JsonProperty.Access.WRITE_ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonMerge;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Comparator;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.Replaying;
import org.raftactors.internal.support.codec.cbor.CborExactReader;
import org.slf4j.LoggerFactory;

/** What the default codec keeps and refuses when the same class writes and reads. */
@SuppressWarnings({"UnusedMethod", "UnusedVariable", "NullableOptional"}) // as users write them
class ExactValuesTest {

  private static final Instant NOON = Instant.parse("2027-01-02T12:00:00Z");

  record Asset(String symbol) {}

  record User(
      @JsonProperty(access = READ_ONLY) @Nullable Instant created,
      @JsonProperty(access = READ_ONLY) long id,
      String name) {
    @JsonProperty(access = READ_ONLY)
    public List<String> getNames() {
      return List.of(name);
    }
  }

  static final class Entity {
    @JsonProperty(access = READ_ONLY)
    private long id;

    private final List<String> tags = new ArrayList<>();
    public String name = "";

    public long getId() {
      return id;
    }

    @JsonProperty(access = READ_ONLY)
    public List<String> getTags() {
      return tags;
    }

    @JsonProperty(access = READ_ONLY)
    public int getLength() {
      return name.length();
    }
  }

  @SuppressWarnings("unchecked")
  private static <T> Codec<T> codecOf(T value) {
    return Codec.of((Class<T>) value.getClass());
  }

  private static <T> T read(Codec<T> codec, byte[] bytes) {
    return codec.decode(bytes, 0, bytes.length);
  }

  private static <T> T stored(T value) {
    return read(codecOf(value), ValueCheck.REFUSE.encodeCommand(codecOf(value), value));
  }

  /**
   * The bytes of a refused value stay readable, because an earlier release may have stored them.
   */
  private static <T> void assertRefused(T value, String... words) {
    assertThatThrownBy(() -> stored(value))
        .hasMessageContainingAll(words)
        .hasMessageNotContaining("secret");
    assertThat(read(codecOf(value), codecOf(value).encode(value))).isNotNull();
  }

  private static <T> void pass(T value) {
    ValueCheck.REFUSE.verifyPassing(codecOf(value), value, codecOf(value).encode(value));
  }

  @Test
  void readOnlyField_comesBack() {
    var user = new User(NOON, 7, "alice");
    var entity = new Entity();
    entity.id = 7;
    entity.tags.add("new");
    assertThat(stored(user)).isEqualTo(user);
    assertThat(stored(entity)).usingRecursiveComparison().isEqualTo(entity);
  }

  @Test
  void readOnlyField_keepsItsBytesAndMayBeMissing() {
    record Earlier(String name) {}
    var user = new User(NOON, 7, "alice");
    byte[] earlier = Codec.of(Earlier.class).encode(new Earlier("alice"));
    assertThat(codecOf(user).encode(user)).isEqualTo(CborCodec.evolving(User.class).encode(user));
    assertThat(read(Codec.of(User.class), earlier)).isEqualTo(new User(null, 0, "alice"));
    assertThat(read(Codec.of(Entity.class), earlier).id).isZero();
  }

  @Test
  void readOnlyFieldOfACommittedEntry_isReadAsByEarlierReplicas() {
    byte[] bytes = Codec.of(User.class).encode(new User(NOON, 7, "alice"));
    Replaying.begin();
    try {
      assertThat(List.of(Codec.of(User.class), CborCodec.evolving(User.class)))
          .allMatch(codec -> read(codec, bytes).equals(new User(null, 0, "alice")));
    } finally {
      Replaying.end();
    }
  }

  interface Link {
    String getTarget();
  }

  @Test
  void readOnlyFieldOfAnUnreadableType_isRefused() {
    record Page(String title, @JsonProperty(access = READ_ONLY) Link self) {}
    final class Home implements Link {
      @Override
      public String getTarget() {
        return "/";
      }
    }
    assertRefused(new Page("home", new Home()), "\"self\"");
  }

  @Test
  void ignoredField_isRefused_ifItHoldsAValueThatNoListGivesUp() {
    @JsonIgnoreProperties("listed")
    record Login(String name, @JsonIgnore @Nullable String hash, List<String> listed) {}
    @JsonIgnoreProperties(value = "created", allowGetters = true)
    record Shown(String name, String created) {}
    record Holder(@JsonIncludeProperties("name") Pair pair) {}

    assertThat(stored(new Login("a", null, List.of("b"))).listed()).isNull();
    assertRefused(new Login("a", "secret", List.of()), "\"hash\"", "@JsonIgnoreProperties");
    assertRefused(new Shown("a", "secret"), "\"created\"");
    assertRefused(new Holder(new Pair("a", "secret")), "\"other\"");
  }

  record Pair(String name, String other) {}

  static final class Counting {
    public String name = "a";
    @JsonIgnore public final AtomicLong hits = new AtomicLong();
    @JsonIgnore public int triesLeft = 3;
  }

  @Test
  void ignoredField_isRefused_ifItDiffersFromItsInitialValue() {
    var counted = new Counting();
    var exhausted = new Counting();
    counted.hits.set(1);
    exhausted.triesLeft = 0;

    assertThat(stored(new Counting()).triesLeft).isEqualTo(3);
    assertRefused(counted, "\"hits\"");
    assertRefused(exhausted, "\"triesLeft\"");
  }

  @Test
  void unknownField_isRefusedDespiteIgnoreUnknown_unlessItIsDerivedOrOfAResult() {
    record Newer(String name, List<String> mails) {}
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Older(String name) {
      @JsonProperty
      int length() {
        return name.length();
      }
    }
    byte[] newer = Codec.of(Newer.class).encode(new Newer("a", List.of("secret")));

    assertThat(stored(new Older("a")).name()).isEqualTo("a");
    assertThat(read(Codecs.of(Long.class, Long.class, Older.class).result(), newer)).isNotNull();
    for (Codec<Older> codec : List.of(Codec.of(Older.class), CborCodec.evolving(Older.class))) {
      assertThatThrownBy(() -> read(codec, newer))
          .hasMessageContainingAll("ignoreUnknown", "@JsonIgnoreProperties");
    }
  }

  @Test
  void unknownField_isRefused_ifItsHolderHasIgnoreUnknown() {
    record Name(String name) {}
    record Newer(List<Pair> all) {}
    record Older(@JsonIgnoreProperties(ignoreUnknown = true) List<Name> all) {}
    record Retired(@JsonIgnoreProperties("other") List<Name> all) {}
    byte[] newer = Codec.of(Newer.class).encode(new Newer(List.of(new Pair("a", "b"))));

    assertThatThrownBy(() -> read(Codec.of(Older.class), newer)).hasMessageContaining("$1Name");
    assertThat(read(Codec.of(Retired.class), newer).all()).containsExactly(new Name("a"));
  }

  static final class Flat {
    @JsonUnwrapped public Card card = new Card();
    @JsonUnwrapped public Credentials login = new Credentials();
  }

  @Test
  void unknownField_isRefused_ifItsClassHasUnwrappedFields() {
    byte[] newer = Codec.of(Map.class).encode(Map.of("name", "a", "refunded", 30));

    assertThat(stored(new Flat()).login.name).isEqualTo("a");
    assertThatThrownBy(() -> read(Codec.of(Flat.class), newer))
        .hasMessageContaining("stored field");
  }

  @JsonIgnoreProperties(ignoreUnknown = true)
  static final class Totals {
    public long paid;
  }

  static final class Merging {
    @JsonMerge public Totals totals = new Totals();
  }

  @Test
  void unknownField_isRefused_whenItsValueIsMerged() {
    byte[] older = Codec.of(Map.class).encode(Map.of("totals", Map.of()));
    byte[] newer = Codec.of(Map.class).encode(Map.of("totals", Map.of("paid", 5, "refunded", 3)));

    assertThat(read(Codec.of(Merging.class), older).totals.paid).isZero();
    assertThatThrownBy(() -> read(Codec.of(Merging.class), newer))
        .hasMessageContainingAll("$Totals", "stored field");
  }

  /** Returns the codecs' warnings about one class. */
  private static List<String> logOf(Class<?> type, Runnable work) {
    Logger logger = (Logger) LoggerFactory.getLogger(CborCodec.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      work.run();
    } finally {
      logger.detachAppender(lines);
    }
    return lines.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(text -> text.contains(type.getName()))
        .toList();
  }

  static final class HiddenBySetters {
    public long cents;
    private String reference = "";

    @JsonIgnore
    public String getReference() {
      return reference;
    }

    public void setReference(String text) {
      reference = text;
    }
  }

  sealed interface Payment {
    @JsonTypeName("Paid")
    record Hidden(@JsonIgnore String reference, long cents) implements Payment {}
  }

  @Test
  void storedField_isRefused_whenItHasBecomeIgnored() {
    record Stored(@Nullable String reference, long cents) {}
    record Ignored(@JsonIgnore String reference, long cents) {}
    @JsonIgnoreProperties("reference")
    record Listed(String reference, long cents) {}
    @JsonIncludeProperties("cents")
    record NotIncluded(String reference, long cents) {}
    @JsonIgnoreProperties("reference")
    record Retired(long cents) {}
    byte[] empty = Codec.of(Stored.class).encode(new Stored(null, 5));
    byte[] row = Codec.of(Stored.class).encode(new Stored("secret", 5));

    for (Class<?> type : List.of(Ignored.class, NotIncluded.class, HiddenBySetters.class)) {
      assertThat(read(Codec.of(type), empty)).isNotNull();
      assertThatThrownBy(() -> read(Codec.of(type), row))
          .hasMessageContainingAll(type.getName(), "\"reference\"", "@JsonIgnoreProperties")
          .hasMessageNotContaining("secret");
    }
    assertThat(read(Codec.of(Listed.class), row).cents()).isEqualTo(5);
    assertThat(read(Codec.of(Retired.class), row).cents()).isEqualTo(5);
  }

  @Test
  void storedField_isRefused_whenItsClassIsOneOfASealedType() {
    byte[] row =
        Codec.of(Map.class)
            .encode(new TreeMap<>(Map.of("@type", "Paid", "cents", 5, "reference", List.of("a"))));

    assertThatThrownBy(() -> read(Codec.of(Payment.class), row))
        .hasMessageContaining("\"reference\"");
  }

  static final class Card {
    public @Nullable Optional<String> memo;
    public Optional<String> colour = Optional.of("red");

    public boolean isDerived() {
      return true;
    }
  }

  static final class Envelope {
    @JsonUnwrapped public Card card = new Card();
  }

  @Test
  void missingOptional_isEmpty_unlessItHasAnInitialValue() {
    byte[] row = Codec.of(Map.class).encode(Map.of());

    for (Codec<Card> codec : List.of(Codec.of(Card.class), CborCodec.evolving(Card.class))) {
      assertThat(read(codec, row).memo).isEmpty();
      assertThat(read(codec, codec.encode(read(codec, row))).colour).contains("red");
    }
    assertThat(stored(new Envelope()).card.memo).isEmpty();
  }

  static final class Box<T> {
    public @Nullable T content = null;
  }

  static final class Parcel {
    private @Nullable Optional<String> value;
    public Box<Optional<String>> box = new Box<>();
    @JsonMerge public Card merged = new Card();

    public @Nullable Optional<String> getMemo() {
      return value;
    }

    public void setMemo(Optional<String> memo) {
      value = memo;
    }
  }

  @Test
  void missingOptional_isEmpty_behindOtherNamesTypeParametersAndMerges() {
    byte[] row = Codec.of(Map.class).encode(Map.of("box", Map.of(), "merged", Map.of()));

    Parcel read = read(Codec.of(Parcel.class), row);

    assertThat(Arrays.asList(read.getMemo(), read.box.content, read.merged.memo))
        .containsOnly(Optional.empty());
  }

  static final class WithGetters {
    private @Nullable Optional<String> memo;
    private @Nullable Optional<String> mShown;

    @SuppressWarnings("NullAway") // The class relies on its codec.
    public @Nullable String getMemo() {
      return memo.orElse(null);
    }

    public void setMemo(String text) {
      memo = Optional.of(text);
    }

    public Optional<String> getShown() {
      if (mShown == null) {
        mShown = Optional.of("computed");
      }
      return mShown;
    }
  }

  @Test
  void missingOptional_isEmpty_unlessItsGetterComputesIt() {
    WithGetters read = read(Codec.of(WithGetters.class), Codec.of(Map.class).encode(Map.of()));

    assertThat(read.getMemo()).isNull();
    assertThat(read.getShown()).contains("computed");
  }

  @JsonIgnoreProperties("more")
  static final class OnlyRead {
    private final long euros;

    @JsonCreator
    OnlyRead(long cents, String name) {
      this.euros = cents / 100;
    }
  }

  @Test
  void partOfARow_isRead_byAClassThatCannotBeWritten() {
    byte[] row = Codec.of(Map.class).encode(Map.of("cents", 500, "name", "a", "more", 1));

    assertThat(read(Codec.of(OnlyRead.class), row).euros).isEqualTo(5);
  }

  /** Replicas of an earlier release apply the same entry. */
  @Test
  void missingOptional_staysNullWithAWarning_whenACommittedEntryIsApplied() {
    byte[] command = Codec.of(Map.class).encode(Map.of());
    Codec<Card> codec = CborCodec.forJava(Card.class);

    Replaying.begin();
    try {
      assertThat(logOf(Card.class, () -> assertThat(read(codec, command).memo).isNull()))
          .singleElement()
          .asString()
          .contains("memo", "initial value");
    } finally {
      Replaying.end();
    }
  }

  static final class Credentials {
    public String name = "a";

    @JsonProperty(access = WRITE_ONLY)
    public String password = "";
  }

  @Test
  void writeOnlyField_isNeverLostInSilence() {
    record SignUp(String name, @JsonProperty(access = WRITE_ONLY) String password) {}
    var credentials = new Credentials();
    credentials.password = "secret";
    assertRefused(credentials, "\"password\"");
    assertThatThrownBy(() -> stored(new SignUp("a", "secret")))
        .hasMessageContainingAll("\"password\"", "WRITE_ONLY");
  }

  @Test
  void sortedMapInAPlainMap_isRefused_unlessItIsAResult() {
    record Book(Map<Long, String> bids) {}
    var book = new Book(new TreeMap<>(Map.of(50L, "bob", 10L, "carol")));
    assertRefused(book, "\"bids\"", "SortedMap");
    ValueCheck.REFUSE.verifyResult(codecOf(book), book, codecOf(book).encode(book));
  }

  @Test
  void lostZone_isRefusedByEveryCodec() {
    record Meeting(Calendar at) {}
    record Stamp(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Optional<ZonedDateTime> at) {}
    var berlin = ZonedDateTime.parse("2027-01-02T12:00+01:00[Europe/Berlin]");
    var meeting = new Meeting(GregorianCalendar.from(berlin));
    assertThatThrownBy(() -> stored(meeting)).hasMessageContainingAll("\"at\"", "time zone");
    assertThatThrownBy(() -> stored(new Stamp(Optional.of(berlin)))).hasMessageContaining("\"at\"");
    assertThatThrownBy(() -> ReadBack.encode(CborCodec.evolving(Meeting.class), meeting))
        .hasMessageContaining("time zone");
  }

  static final class Guarded {
    public long count;
    private final ReentrantLock lock = new ReentrantLock();
    private final Random helper = new Random(1);
  }

  @Test
  void hiddenStateOfTheJdk_isRefused_unlessItIsALock() {
    record Game(Random dice) {}
    assertThatThrownBy(() -> stored(new Game(new Random(1)))).hasMessageContaining("\"dice\"");
    assertRefused(new Guarded(), "\"helper\"", "transient");
  }

  @Test
  void adviceForKeys_worksForNumbersAndIds() {
    record OrderId(@JsonValue UUID id) {}
    record UserId(@JsonValue long id) {}
    record Symbol(@JsonValue String text) {}
    record Keyed(Map<OrderId, Long> open, Map<UserId, Long> best, Map<Symbol, Done> seen) {}
    var keyed =
        new Keyed(
            Map.of(new OrderId(new UUID(1, 2)), 1L),
            Map.of(new UserId(-7), 1L),
            Map.of(new Symbol("a"), Done.getInstance()));
    assertThat(stored(keyed)).isEqualTo(keyed);
    Codec<Done> done = Codec.of(Done.class);
    assertThat(read(done, ValueCheck.REFUSE.encodeCommand(done, Done.getInstance())))
        .isSameAs(Done.getInstance());
  }

  sealed interface Answer {
    record Holdings(List<Map<Asset, Long>> byAsset) implements Answer {}
  }

  @Test
  void mapThatNeverComesBack_failsTheStart_whileAnEmptyRowStaysReadable() {
    record Printed(String symbol) {
      @Override
      public String toString() {
        return symbol;
      }
    }
    record Working(Map<Printed, Long> held, @JsonIgnore Map<Asset, Long> cache) {}
    assertThatThrownBy(() -> Codecs.of(String.class, String.class, Answer.class))
        .hasMessageContainingAll("\"byAsset\"", "$Holdings", "$Asset", "@JsonValue");
    assertThat(stored(new Answer.Holdings(List.of(Map.of()))).byAsset()).hasSize(1);
    assertThat(Codecs.of(String.class, String.class, Working.class).result()).isNotNull();
  }

  @Test
  void answer_isRefused_ifItsReaderWouldSeeAnotherValue() {
    record Page<T>(List<T> items) {}
    record Ranking(Map<Long, String> names) {}
    record Sorted(SortedMap<Long, String> names) {}
    SortedMap<Long, String> falling = new TreeMap<>(Comparator.reverseOrder());
    falling.putAll(Map.of(1L, "a", 2L, "b"));
    pass(new Page<>(List.of("text")));
    pass(new Ranking(falling));
    assertThatThrownBy(() -> pass(new Page<>(List.of(new Asset("a")))))
        .hasMessageContainingAll("\"items\"", "$Asset");
    assertThatThrownBy(() -> pass(new Sorted(falling))).hasMessageContaining("order");
  }

  @Test
  void value_isRefused_ifItCannotBeCompared() {
    record Lazy(List<String> names) {}
    var readOnce =
        new AbstractList<String>() {
          private int reads;

          @Override
          public String get(int index) {
            if (reads++ > 0) {
              throw new IllegalStateException("secret");
            }
            return "a";
          }

          @Override
          public int size() {
            return 1;
          }
        };

    assertThatThrownBy(() -> stored(new Lazy(readOnce)))
        .hasMessageContainingAll("comparing", "IllegalStateException")
        .hasMessageNotContaining("secret");
  }

  @Test
  void halfOfASurrogatePair_isRefusedInARowOfPlainText() {
    byte[] changed = PlainCodecs.TEXT.encode("\ud800");

    assertThatThrownBy(() -> ValueCheck.REFUSE.verify(PlainCodecs.TEXT, "\ud800", changed))
        .hasMessageContaining("surrogate pair");
  }

  private static <T> boolean isCheckedAgain(Class<T> type, T value) {
    ValueCheck.REFUSE.encodeCommand(Codec.of(type), value);
    return !Objects.requireNonNull(CborExactReader.of(Codec.of(type))).needsNoCheck(value);
  }

  sealed interface Mixed {
    @JsonTypeName("wide")
    record Wide(long a, double b, int c, float d, boolean e, List<Asset> f, Optional<BigDecimal> g)
        implements Mixed {}

    record Doubling(long cents) implements Mixed {
      public Doubling {
        cents *= 2;
      }
    }

    record Masking(long cents) implements Mixed {
      @Override
      public long cents() {
        return cents / 10;
      }
    }

    record Swapping(long from, long to) implements Mixed {
      public Swapping(long from, long to) {
        this.from = to;
        this.to = from;
      }
    }

    record Nesting(List<Mixed> inner) implements Mixed {}
  }

  @Test
  void onlyAClassThatCannotChangeAValue_isCheckedByItsType() {
    var wide = new Mixed.Wide(1, 2, 3, 4, true, List.of(new Asset("a")), Optional.empty());
    assertThat(isCheckedAgain(Long.class, 5L)).isFalse();
    assertThat(isCheckedAgain(Mixed.class, wide)).isFalse();
    assertThat(isCheckedAgain(Event.class, new Event.Opened())).isFalse();
    assertThat(isCheckedAgain(Object.class, 5)).isTrue();
    assertThat(isCheckedAgain(Mixed.class, new Mixed.Doubling(0))).isTrue();
    assertThat(isCheckedAgain(Mixed.class, new Mixed.Masking(0))).isTrue();
    assertThat(isCheckedAgain(Mixed.class, new Mixed.Swapping(0, 0))).isTrue();
    assertThat(isCheckedAgain(Mixed.class, new Mixed.Nesting(List.of()))).isTrue();
  }

  /** Jackson makes no reader for a class with both factories. */
  record TwoFactories(String text) {
    public static TwoFactories valueOf(String text) {
      return new TwoFactories(text);
    }

    public static TwoFactories fromString(String text) {
      return new TwoFactories(text);
    }
  }

  sealed interface Event {
    record Opened() implements Event {}

    record Paid(TwoFactories order) implements Event {}
  }

  @Test
  void partThatJacksonCannotRead_isRefused_afterAValueWithoutItHasPassed() {
    record Account(List<Event> events) {}
    var opened = new Account(List.of(new Event.Opened()));
    var paid = new Account(List.of(new Event.Paid(new TwoFactories("a"))));
    assertThat(stored(opened)).isEqualTo(opened);

    assertThatThrownBy(() -> ValueCheck.REFUSE.encodeCommand(codecOf(paid), paid))
        .hasMessageContainingAll("cannot read back", "$TwoFactories");
  }

  @Test
  void recordThatIsWrittenAsAMap_isRefused_afterAValueWithoutItHasPassed() {
    record MapEntry(String left, String right) implements Map.Entry<String, String> {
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
    record Pairs(List<MapEntry> pairs) {}
    var full = new Pairs(List.of(new MapEntry("a", "b")));
    assertThat(stored(new Pairs(List.of())).pairs()).isEmpty();

    assertThatThrownBy(() -> ValueCheck.REFUSE.encodeCommand(codecOf(full), full))
        .hasMessageContainingAll("cannot read back", "\"pairs\"");
  }

  @Test
  void halfOfASurrogatePair_isRefusedInAPlainClass() {
    assertThat(isCheckedAgain(Asset.class, new Asset("a"))).isFalse();
    for (int length : List.of(0, 30, 3_995, 3_996, 20_000)) {
      String before = "a".repeat(length);
      for (String broken : List.of("\ud800", "\ud800a", "\udc00", "\udc00\udc00")) {
        assertThatThrownBy(
                () ->
                    ValueCheck.REFUSE.encodeCommand(
                        Codec.of(Asset.class), new Asset(before + broken)))
            .isInstanceOf(IllegalArgumentException.class);
      }
      var whole = new Asset(before + "\ud83d\ude00".repeat(5_000));
      assertThat(stored(whole)).isEqualTo(whole);
    }
  }
}
