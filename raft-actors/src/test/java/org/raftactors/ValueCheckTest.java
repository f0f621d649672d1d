package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.codec.ValueCheck;
import scala.Option;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;
import scala.math.Ordering;

/** Ordinary shapes of Java values come back as they were written, or are refused. */
@SuppressWarnings({
  "ArrayRecordComponent",
  "JavaUtilDate",
  "NonApiType",
  "UnusedMethod",
  "UnusedVariable"
}) // as users write them
class ValueCheckTest {

  private static final String SECRET = "secret";

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Ship.class, name = "ship"),
    @JsonSubTypes.Type(value = Scrap.class, name = "ship")
  })
  sealed interface Pasted {}

  record Ship(String order) implements Pasted {}

  record Scrap(String order) implements Pasted {}

  record Asset(@Nullable String symbol) {}

  record Symbol(@JsonValue String text) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(Depot.class), @JsonSubTypes.Type(Card.class), @JsonSubTypes.Type(Bids.class),
    @JsonSubTypes.Type(Loose.class), @JsonSubTypes.Type(Stamp.class),
        @JsonSubTypes.Type(Numbers.class),
    @JsonSubTypes.Type(Times.class), @JsonSubTypes.Type(Named.class),
        @JsonSubTypes.Type(Tree.class),
    @JsonSubTypes.Type(Bean.class)
  })
  sealed interface Shape {}

  record Depot(Map<Asset, Long> held) implements Shape {}

  record Card(boolean blocked, long balance) implements Shape {
    public boolean isBlocked() {
      return blocked || balance < 0;
    }
  }

  record Bids(SortedMap<Long, Long> byPrice) implements Shape {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Bids bids
          && byPrice.equals(bids.byPrice)
          && Objects.equals(byPrice.comparator(), bids.byPrice.comparator());
    }

    @Override
    public int hashCode() {
      return byPrice.hashCode();
    }
  }

  record Loose(Map<String, Object> attributes) implements Shape {}

  record Stamp(Timestamp at) implements Shape {}

  record Numbers(BigDecimal a, BigInteger b, double c, float d, OptionalLong e, Map<Long, UUID> f)
      implements Shape {}

  record Times(Instant at, Duration span, LocalDate day, Date date, TimeUnit unit)
      implements Shape {}

  record Named(Map<String, Asset> assets) implements Shape {}

  record Tree(List<Shape> list, Set<Shape> set, Map<Symbol, Shape> map, Optional<Shape> last)
      implements Shape {}

  static final class Bean implements Shape {
    public @Nullable String plan = "trial";
    private long held;

    static Bean of(@Nullable String plan, long held) {
      Bean bean = new Bean();
      bean.plan = plan;
      bean.held = held;
      return bean;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Bean bean && Objects.equals(plan, bean.plan) && held == bean.held;
    }

    @Override
    public int hashCode() {
      return Objects.hash(plan, held);
    }
  }

  @JsonIgnoreProperties("listed")
  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static class WithoutEquals {
    public int number;
    public int listed;
    public List<WithoutEquals> friends = List.of();
    public @Nullable WithoutEquals next;
    private transient int passing;
    private int cache;
    private @Nullable String currency;
    private final Object lock = new Object();
    private final AtomicLong hidden = new AtomicLong();

    @JsonIgnore
    public int getCache() {
      return cache;
    }

    public String getCurrency() {
      return currency == null ? "EUR" : currency;
    }
  }

  static final class Subclass extends WithoutEquals {}

  static final class CachedHash {
    public String name = "a";
    private int hash;

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof CachedHash it && name.equals(it.name);
    }

    @Override
    public int hashCode() {
      hash = hash == 0 ? name.hashCode() : hash;
      return hash;
    }
  }

  @SuppressWarnings("unchecked")
  private static Class<Object> classOf(Object value) {
    return (Class<Object>) value.getClass();
  }

  private static void assertRefused(Object value, String... words) {
    Codec<Object> codec = CborCodec.evolving(classOf(value)).strict();
    assertThatThrownBy(() -> ValueCheck.REFUSE.encodeCommand(codec, value))
        .isInstanceOfSatisfying(
            CodecException.class,
            e ->
                assertThat(e.advice())
                    .contains(value.getClass().getName())
                    .contains(words)
                    .doesNotContain(SECRET));
  }

  private static void assertAccepted(Object value) {
    Class<Object> type = classOf(value);
    for (Codec<Object> codec :
        List.of(CborCodec.of(type), CborCodec.evolving(type), Codec.of(type))) {
      assertThat(ReadBack.encodeExactly(codec, value))
          .isEqualTo(ValueCheck.REFUSE.encodeCommand(codec, value));
    }
  }

  @Test
  void changedValues_areRefusedWithFieldAndRemedy_withoutData() {
    record Holder(WithoutEquals inner) {}
    record Jobs(Queue<Long> waiting) {}
    WithoutEquals counted = new WithoutEquals();
    counted.hidden.set(3);
    assertRefused(new Depot(Map.of(new Asset(SECRET), 30L)), "\"held\"", "@JsonValue");
    assertRefused(new Card(false, -5), "\"blocked\"", "getter");
    assertRefused(new Bids(new TreeMap<>(Comparator.reverseOrder())), "\"byPrice\"", "order");
    assertRefused(new Jobs(new PriorityQueue<>(List.of(3L, 1L))), "\"waiting\"", "order");
    assertRefused(new Loose(Map.of(SECRET, 5L)), "\"attributes\"", "Long", "Integer");
    assertRefused(new Loose(Map.of(SECRET, Set.of(1))), "\"attributes\"", "Set", "List");
    assertRefused(Bean.of(SECRET, 30), "\"held\"", "transient");
    assertRefused(Bean.of(null, 0), "\"plan\"", "initial value");
    assertRefused(counted, "\"hidden\"");
    assertRefused(new Holder(new Subclass()), "\"inner\"", "Subclass");
  }

  @Test
  void unreadableValues_areRefused_withTheirRemedy() {
    record ByPair(Map<Card, String> names) {}
    record Unlisted(DefaultCodecsTest.Released.Listed next) {}
    Named named = new Named(Map.of(SECRET, new Asset(null)));
    assertRefused(named, "\"symbol\"", "Codec.of");
    assertRefused(new ByPair(Map.of(new Card(true, 1), SECRET)), "Card", "keys of maps");
    assertRefused(
        new Unlisted(new DefaultCodecsTest.Released.Forgotten()), "\"next\"", "@JsonSubTypes");
  }

  @Test
  void anotherClassWithTheSameFields_isRefusedByClientsAndSimulations() {
    Codec<Pasted> codec = CborCodec.evolving(Pasted.class);
    assertThatThrownBy(() -> ValueCheck.REFUSE.encodeCommand(codec, new Ship("17")))
        .hasMessageContainingAll("$Ship", "$Scrap");
    assertThatThrownBy(() -> ReadBack.encodeExactly(codec, new Ship("17")))
        .hasMessageContaining("Scrap[order=17]");
  }

  @Test
  void fieldsThatAreIgnoredOnPurpose_causeNoRefusal() {
    @JsonIgnoreProperties("password")
    record Partly(String password, @JsonIgnoreProperties("plan") Bean bean) {}
    WithoutEquals value = new WithoutEquals();
    value.listed = value.passing = 1;
    value.next = value;
    value.friends = Stream.generate(WithoutEquals::new).limit(20).toList();
    value.friends.forEach(friend -> friend.friends = value.friends);
    assertAccepted(value);
    assertAccepted(new Partly(SECRET, Bean.of("gold", 0)));
  }

  @Test
  void equivalentValues_causeNoRefusal() {
    record Binary(byte[] bytes, long[][] table, Set<byte[]> hashes, ByteBuffer buffer) {}
    record Dates(Set<OffsetDateTime> all, ZonedDateTime zoned, ZoneId zone) {}
    record Bags(
        Collection<String> any, Set<String> linked, SortedSet<String> sorted, Deque<Long> queue) {}
    record Others(JsonNode tree, Map.Entry<String, Locale> entry, Set<WithoutEquals> many) {}
    record Sorting(SortedMap<Long, Long> bids) {
      Sorting {
        bids = new TreeMap<>(new HashMap<>(bids)).descendingMap();
      }
    }
    var now = ZonedDateTime.parse("2026-10-25T02:30+01:00[Europe/Berlin]");
    var utc = now.withZoneSameInstant(ZoneOffset.UTC);
    List<String> names = List.of("pear", "fig", "apple", "quince");
    Set<WithoutEquals> many = new HashSet<>();
    for (int i = 0; i < 2_000; i++) {
      WithoutEquals each = new WithoutEquals();
      each.number = i;
      many.add(each);
    }
    assertAccepted(
        new Binary(
            new byte[1], new long[2][2], Set.of(new byte[1], new byte[2]), ByteBuffer.allocate(3)));
    assertAccepted(
        new Dates(
            Set.of(utc.toOffsetDateTime(), utc.plusDays(1).toOffsetDateTime()),
            utc,
            now.getZone()));
    assertAccepted(
        new Bags(
            Set.copyOf(names),
            new HashSet<>(names),
            new TreeSet<>(names),
            new ArrayDeque<>(List.of(2L, 1L))));
    assertAccepted(
        new Others(
            JsonNodeFactory.instance.objectNode().put("n", 5L), Map.entry("a", Locale.UK), many));
    assertAccepted(new Sorting(new TreeMap<>(Map.of(1L, 1L, 2L, 2L))));
  }

  @Test
  void privateField_isRefused_ifItLooksLikeACache() {
    CachedHash cached = new CachedHash();
    assertAccepted(cached);

    assertThat(cached.hashCode()).isNotZero();

    assertRefused(cached, "\"hash\"", "transient");
  }

  @Test
  void comparator_isRefused_whenItOnlySeemsToSortNaturally() {
    record Ids(SortedSet<Long> all) {}
    record Agenda(SortedSet<UUID> guests, SortedSet<LocalDateTime> times) {}
    assertRefused(
        new Ids(new TreeSet<>(Comparator.comparing(Long::intValue))), "\"all\"", "comparator");
    assertRefused(new Ids(new TreeSet<>(Long::compare)), "\"all\"", "comparator");
    assertRefused(new Agenda(new TreeSet<>(UUID::compareTo), new TreeSet<>()), "\"guests\"");
    assertRefused(
        new Agenda(new TreeSet<>(), new TreeSet<>(LocalDateTime::compareTo)), "\"times\"");
  }

  @Test
  void accessor_isRefused_ifItChangesTheFormOfItsField() {
    record Payment(String mail, BigDecimal amount, List<Long> items) {
      @Override
      public String mail() {
        return mail.strip().toLowerCase(Locale.ROOT).replace(SECRET, "***");
      }

      @Override
      public BigDecimal amount() {
        return amount.stripTrailingZeros();
      }

      @Override
      public List<Long> items() {
        return items.stream().sorted().toList();
      }
    }
    assertAccepted(new Payment("ann", BigDecimal.ONE, List.of(1L, 2L)));
    assertRefused(new Payment(" Ann", BigDecimal.ONE, List.of()), "\"mail\"");
    assertRefused(new Payment(SECRET, BigDecimal.ONE, List.of()), "\"mail\"");
    assertRefused(new Payment("ann", new BigDecimal("1.50"), List.of()), "\"amount\"");
    assertRefused(new Payment("ann", BigDecimal.ONE, List.of(2L, 1L)), "\"items\"");
  }

  @Test
  void sortedCollection_isRefused_ifItsOrderWouldChange() {
    record Sorted(SortedSet<Long> numbers) {}
    record Names(Set<String> names) {}
    record Prices(Map<Long, Long> prices) {}
    var rising = new TreeSet<Long>(Comparator.naturalOrder());
    assertAccepted(new Sorted(rising));
    rising.addAll(List.of(17L, 2L));
    assertAccepted(new Sorted(rising));

    assertRefused(new Prices(new TreeMap<>(Map.of(17L, 1L, 2L, 1L))), "\"prices\"", "SortedMap");
    assertRefused(new Sorted(new TreeSet<>((a, b) -> Long.compare(b, a))), "order");
    assertRefused(new Sorted(new TreeSet<>(Comparator.comparing(Object::toString))), "order");
    assertRefused(new Prices(new TreeMap<>(Comparator.reverseOrder())), "\"prices\"", "order");
    assertRefused(new Names(new TreeSet<>(String.CASE_INSENSITIVE_ORDER)), "order");
    assertRefused(new Names(new TreeSet<>(List.of("b", "q"))), "\"names\"", "SortedSet");
  }

  /** Like many entities, its subclasses are equal if their ids are. */
  static class Entity {
    public String id = "a";

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Entity it && id.equals(it.id);
    }

    @Override
    public int hashCode() {
      return id.hashCode();
    }
  }

  @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
  static final class ByFields extends Entity {
    private final Map<Asset, Long> held = new HashMap<>();
  }

  @JsonIgnoreProperties("last_seen")
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  static final class Renamed extends Entity {
    public long lastSeen;
    private final Map<Asset, Long> mHeld = new HashMap<>();

    public Map<Asset, Long> getHeld() {
      return mHeld;
    }
  }

  static final class Tags extends HashSet<String> {
    public int limit;
  }

  @Test
  void storedFields_areCompared_whenEqualsIgnoresThem() {
    var byFields = new ByFields();
    byFields.held.put(new Asset(SECRET), 30L);
    var renamed = new Renamed();
    renamed.mHeld.putAll(byFields.held);
    var tags = new Tags();
    tags.limit = 3;
    assertRefused(byFields, "\"held\"", "@JsonValue");
    assertRefused(renamed, "\"mHeld\"", "@JsonValue");
    assertRefused(tags, "\"limit\"");
  }

  @Test
  void fieldThatIsIgnoredByItsTranslatedName_causesNoRefusal() {
    var renamed = new Renamed();
    renamed.lastSeen = 1;
    assertAccepted(renamed);
  }

  @Test
  void lostWrappersAndFlags_areRefused() {
    record Rule(Pattern pattern) {}
    assertRefused(new Loose(Map.of("a", Optional.of(SECRET))), "Optional", "String");
    assertRefused(new Rule(Pattern.compile(SECRET, Pattern.CASE_INSENSITIVE)), "\"pattern\"");
    assertAccepted(new Rule(Pattern.compile("(?i)a")));
  }

  @Test
  void unusableKey_isTracedToItsField() {
    record Limits(Map<Card, Long> byCard) {}
    record Customer(Card card, List<Limits> limits) {}
    assertRefused(new Customer(new Card(true, 1), List.of()), "\"byCard\"", "keys of maps");
  }

  @Test
  void arraysInScalaContainers_causeNoRefusal() {
    record Photos(
        Option<byte[]> first,
        scala.collection.Seq<byte[]> all,
        scala.collection.Map<String, byte[]> byName,
        scala.collection.Set<Tuple2<String, byte[]>> pairs) {}
    Map<String, byte[]> photos = new HashMap<>();
    for (int i = 0; i < 20; i++) {
      photos.put("photo" + i, new byte[i]);
    }
    var map = CollectionConverters.asScala(photos);
    var value = new Photos(Option.apply(new byte[1]), map.values().toVector(), map, map.toSet());
    assertThat(ReadBack.encodeExactly(CborCodec.forScala(Photos.class), value)).isNotEmpty();
  }

  @Test
  void changedOrderOfAScalaMap_isRefused() {
    record Book(scala.collection.SortedMap<String, Long> bids) {}
    var rising = new scala.collection.mutable.TreeMap<String, Long>(Ordering.String$.MODULE$);
    var falling = new scala.collection.mutable.TreeMap<String, Long>(rising.ordering().reverse());
    for (String price : List.of("1", "2")) {
      rising.update(price, 1L);
      falling.update(price, 1L);
    }
    Codec<Book> codec = CborCodec.forScala(Book.class);
    assertThat(ReadBack.encodeExactly(codec, new Book(rising))).isNotEmpty();
    assertThatThrownBy(() -> ValueCheck.REFUSE.encodeCommand(codec, new Book(falling)))
        .hasMessageContainingAll("\"bids\"", "order");
  }

  /** Every shape has an exact equals(), which is the judge. -Dvalues.seeds=N draws more values. */
  @Test
  @Tag("long")
  void randomValue_isRefused_whenItWouldNotComeBackEqual() {
    int seeds = Integer.getInteger("values.seeds", 2_000);
    for (Codec<Shape> codec :
        List.of(
            CborCodec.of(Shape.class),
            CborCodec.evolving(Shape.class).strict(),
            Codec.of(Shape.class))) {
      int accepted = 0;
      for (int seed = 0; seed < seeds; seed++) {
        Shape value = draw(new Random(seed), 3);
        byte[] bytes = codec.encode(value);
        boolean comesBack = holds(() -> value.equals(codec.decode(bytes, 0, bytes.length)));
        assertThat(holds(() -> ValueCheck.REFUSE.encodeCommand(codec, value).length > 0))
            .as("seed %d: %s", seed, value)
            .isEqualTo(comesBack);
        accepted += comesBack ? 1 : 0;
      }
      assertThat(accepted).isBetween(seeds / 2, seeds * 19 / 20);
    }
  }

  private static boolean holds(Supplier<Boolean> test) {
    try {
      return test.get();
    } catch (CodecException e) {
      return false;
    }
  }

  private static Shape draw(Random random, int depth) {
    long n = random.nextLong() >> random.nextInt(64);
    boolean isOdd = random.nextInt(8) == 0;
    String text = Character.toString(random.nextInt(0xd800)).repeat(random.nextInt(3));
    Supplier<Stream<Shape>> some =
        () -> Stream.generate(() -> draw(random, depth - 1)).limit(random.nextInt(4));
    return switch (random.nextInt(depth == 0 ? 9 : 12)) {
      case 0 -> new Depot(isOdd ? Map.of(new Asset(text), n) : Map.of());
      case 1 -> new Card(random.nextBoolean(), n);
      case 2 -> {
        var bids = new TreeMap<>(Map.of(n, 1L, ~n, 2L));
        yield new Bids(isOdd ? bids.descendingMap() : bids);
      }
      case 3 -> new Loose(Map.of("a", text, "b", isOdd ? n : List.of(true, (int) n)));
      case 4 -> new Stamp(Timestamp.from(Instant.ofEpochSecond(n >> 32, isOdd ? 1 : 0)));
      case 5 ->
          new Numbers(
              BigDecimal.valueOf(n, random.nextInt(9) - 4),
              BigInteger.valueOf(n).pow(3),
              Double.longBitsToDouble(n),
              random.nextFloat(),
              isOdd ? OptionalLong.empty() : OptionalLong.of(n),
              Map.of(n, new UUID(n, ~n)));
      case 6 ->
          new Times(
              Instant.ofEpochMilli(n),
              Duration.ofNanos(n),
              LocalDate.ofEpochDay((short) n),
              new Date((int) n),
              isOdd ? TimeUnit.DAYS : TimeUnit.SECONDS);
      case 7 -> new Named(Map.of(text, new Asset(isOdd ? null : text)));
      case 8 -> Bean.of(isOdd ? null : text, random.nextInt(8) / 7);
      default ->
          new Tree(
              some.get().toList(),
              some.get().collect(Collectors.toUnmodifiableSet()),
              some.get()
                  .collect(
                      Collectors.toMap(each -> new Symbol("s" + random.nextLong()), each -> each)),
              some.get().findFirst());
    };
  }
}
