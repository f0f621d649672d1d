package org.raftactors.internal.support.codec.cbor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Month;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.raftactors.CborCodec;
import org.raftactors.Codec;

/** Replicas in different JVMs encode equal collections as the same bytes. */
class CborOrderTest {

  private static final List<String> WORDS =
      List.of("pear", "fig", "apple", "quince", "lime", "date", "cherry", "plum", "kiwi");

  record Basket(Set<String> fruit, Map<String, Optional<Set<String>>> shelves, Set<Month> months) {}

  record Words(Collection<String> words) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(value = Box.class, name = "box"))
  interface Item {}

  record Box(int size) implements Item {}

  record Mixed(
      Set<Item> items,
      Map<String, Item> named,
      Set<Object> anything,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<String> none) {}

  @Test
  void collectionsWhoseOrderDiffersBetweenJvms_areWrittenSorted() {
    Map<String, Optional<Set<String>>> sorted = new TreeMap<>();
    Map<String, Optional<Set<String>>> shuffled = new TreeMap<>();
    for (String word : WORDS) {
      sorted.put(word, Optional.of(new TreeSet<>(List.of(word, "melon"))));
      shuffled.put(word, Optional.of(Set.of(word, "melon")));
    }
    Set<Month> months = EnumSet.allOf(Month.class);
    Basket expected = new Basket(new TreeSet<>(WORDS), sorted, months);
    Basket basket = new Basket(Set.copyOf(WORDS), Map.copyOf(shuffled), new HashSet<>(months));

    for (var codec : List.of(CborCodec.of(Basket.class), CborCodec.evolving(Basket.class))) {
      assertThat(codec.encode(basket)).isEqualTo(codec.encode(expected));
    }
  }

  record Stock(
      Map<String, Item> named,
      @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
          @JsonSubTypes(@JsonSubTypes.Type(value = Crate.class, name = "crate"))
          Map<String, Load> loads) {}

  interface Load {}

  record Crate(int size) implements Load {}

  @Test
  void mapsWhoseValuesHaveSubtypes_areWrittenSorted() {
    Map<String, Item> named = new TreeMap<>();
    Map<String, Load> loads = new TreeMap<>();
    WORDS.forEach(word -> named.put(word, new Box(word.length())));
    WORDS.forEach(word -> loads.put(word, new Crate(word.length())));
    Codec<Stock> codec = CborCodec.evolving(Stock.class);

    byte[] bytes = codec.encode(new Stock(Map.copyOf(named), Map.copyOf(loads)));

    Stock read = codec.decode(bytes, 0, bytes.length);
    assertThat(read.named()).containsExactlyEntriesOf(named);
    assertThat(read.loads()).containsExactlyEntriesOf(loads);
  }

  @Test
  void otherCollections_keepTheirOrder() {
    Codec<Words> codec = CborCodec.evolving(Words.class);
    for (Collection<String> words :
        List.of(WORDS, new LinkedHashSet<>(WORDS), new HashSet<>(WORDS))) {
      byte[] bytes = codec.encode(new Words(words));

      assertThat(codec.decode(bytes, 0, bytes.length).words()).containsExactlyElementsOf(words);
    }
  }

  @Test
  void subtypesMixedElementsAndAnnotations_workAsInAnyCollection() {
    Codec<Mixed> codec = CborCodec.evolving(Mixed.class);
    Box small = new Box(1);
    Box large = new Box(2);
    Mixed mixed =
        new Mixed(Set.of(small, large), Map.of("s", small, "l", large), Set.of("a", 1), Set.of());

    byte[] bytes = codec.encode(mixed);

    Mixed read = codec.decode(bytes, 0, bytes.length);
    assertThat(read.items()).isEqualTo(mixed.items());
    assertThat(read.named()).isEqualTo(mixed.named());
    assertThat(read.anything()).isEqualTo(mixed.anything());
    assertThat(read.none()).isNull();
  }
}
