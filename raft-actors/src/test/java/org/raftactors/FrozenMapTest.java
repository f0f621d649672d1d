package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FrozenMapTest {

  /** A map beside its model, which is a {@link TreeMap} that is copied at each freeze. */
  private static final class Modelled {
    final Comparator<Integer> order;
    final FrozenMap<Integer, Integer> map;
    final TreeMap<Integer, Integer> model;
    FrozenMap.@Nullable Frozen<Integer, Integer> frozen;
    List<Map.Entry<Integer, Integer>> whenFrozen = List.of();

    Modelled(Comparator<Integer> order) {
      this.order = order;
      this.map = FrozenMap.create(order);
      this.model = new TreeMap<>(order);
    }

    void act(Random random, int value, Modelled other) {
      int key = random.nextInt(60);
      int drawn = random.nextInt(100);
      if (drawn < 35) {
        assertThat(map.put(key, value)).isEqualTo(model.put(key, value));
      } else if (drawn < 55) {
        assertThat(map.update(key, old -> old == null ? value : old + value))
            .isEqualTo(model.merge(key, value, Integer::sum));
      } else if (drawn < 85) {
        assertThat(map.remove(key)).isEqualTo(model.remove(key));
      } else if (drawn < 90) {
        scan(key, random.nextInt(60));
      } else if (drawn < 93) {
        moveTo(other, each -> each % 3 == key % 3);
      } else if (drawn < 96) {
        freezeOrClose();
      } else {
        assertThat(map.get(key)).isEqualTo(model.get(key));
      }
    }

    private void scan(int one, int another) {
      int from = order.compare(one, another) < 0 ? one : another;
      int to = one + another - from;
      List<Map.Entry<Integer, Integer>> seen = new ArrayList<>();
      map.forEach(from, to, (key, value) -> seen.add(Map.entry(key, value)));
      assertThat(seen).isEqualTo(entries(model.subMap(from, to)));
      int most = another % 8;
      assertThat(entries(map.page(from, to, most))).isEqualTo(seen.stream().limit(most).toList());
    }

    private void moveTo(Modelled other, Predicate<Integer> moves) {
      if (frozen != null) {
        assertThatThrownBy(() -> map.moveTo(other.map, moves)).hasMessageContaining("frozen");
        return;
      }
      map.moveTo(other.map, moves);
      model.keySet().stream()
          .filter(moves)
          .toList()
          .forEach(k -> other.model.put(k, model.remove(k)));
    }

    private void freezeOrClose() {
      if (frozen == null) {
        frozen = map.freeze();
        whenFrozen = entries(model);
      } else {
        frozen.close();
        frozen = null;
      }
    }

    void check() {
      List<Map.Entry<Integer, Integer>> seen = new ArrayList<>();
      map.forEach((key, value) -> seen.add(Map.entry(key, value)));
      assertThat(seen).isEqualTo(entries(model));
      assertThat(map.size()).isEqualTo(model.size());
      if (frozen != null) {
        assertThat(entries(frozen.asMap())).isEqualTo(whenFrozen);
      }
    }

    private static List<Map.Entry<Integer, Integer>> entries(SortedMap<Integer, Integer> map) {
      return map.entrySet().stream()
          .map(each -> Map.entry(each.getKey(), each.getValue()))
          .toList();
    }
  }

  @Test
  void map_agreesWithItsModel_whileFrozenEntriesStay() {
    for (long seed = 1; seed <= 10; seed++) {
      Random random = new Random(seed);
      // With every other seed, three different keys count as equal.
      int equal = seed % 2 == 0 ? 3 : 1;
      Comparator<Integer> order = Comparator.comparingInt(key -> key / equal);
      List<Modelled> maps = List.of(new Modelled(order), new Modelled(order.reversed()));
      for (int step = 0; step < 1_500; step++) {
        int chosen = random.nextInt(2);
        maps.get(chosen).act(random, step, maps.get(1 - chosen));
        maps.forEach(Modelled::check);
      }
    }
  }

  @Test
  void snapshot_holdsTheFrozenEntries_inItsStoredFormat() throws IOException {
    FrozenMap<String, String> first = FrozenMap.create();
    FrozenMap<String, String> second = FrozenMap.create();
    first.put("a", "1");
    second.put("b", "");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (SnapshotView view = first.snapshot(TEXT, TEXT).andThen(second.snapshot(TEXT, TEXT))) {
      first.put("a", "later");
      second.remove("b");
      view.writeTo(out);
    }
    first.freeze().close(); // The joined view has closed both maps.
    second.freeze().close();
    assertThat(HexFormat.of().formatHex(out.toByteArray()))
        .isEqualTo(
            "0100000001" + "0000000161" + "0000000131" + "0100000001" + "0000000162" + "00000000");

    InputStream in = new ByteArrayInputStream(out.toByteArray());
    assertThat(restored(in)).isEqualTo(Map.of("a", "1"));
    assertThat(restored(in)).isEqualTo(Map.of("b", ""));
  }

  @Test
  void restore_refusesShortAndForeignBytes() {
    byte[] whole = HexFormat.of().parseHex("0100000001" + "0000000161" + "0000000131");
    List<byte[]> wrong = new ArrayList<>();
    for (int length = 0; length < whole.length; length++) {
      wrong.add(Arrays.copyOf(whole, length));
    }
    for (String hex :
        List.of("0200000000", "01ffffffff", "0100000001ffffffff", "01000000017fffffff")) {
      wrong.add(HexFormat.of().parseHex(hex));
    }
    for (byte[] bytes : wrong) {
      assertThatThrownBy(() -> restored(new ByteArrayInputStream(bytes)))
          .isInstanceOf(IOException.class);
    }
  }

  private static Map<String, String> restored(InputStream in) throws IOException {
    FrozenMap<String, String> map = FrozenMap.create();
    map.restore(in, TEXT, TEXT);
    return map.freeze().asMap();
  }

  @Test
  @SuppressWarnings("NullAway")
  void misuse_isRefused_withoutAChange() {
    FrozenMap<String, String> map = FrozenMap.create();
    map.put("a", "1");
    assertThatThrownBy(() -> map.put("a", null)).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> map.update("a", old -> null)).isInstanceOf(NullPointerException.class);
    assertThatThrownBy(() -> map.moveTo(map, key -> true)).hasMessageContaining("cannot be moved");
    FrozenMap.Frozen<String, String> frozen = map.freeze();
    assertThatThrownBy(map::freeze).hasMessageContaining("still frozen");
    assertThatThrownBy(() -> frozen.asMap().entrySet().iterator().next().setValue("2"))
        .isInstanceOf(UnsupportedOperationException.class);
    frozen.close();
    assertThatThrownBy(frozen::asMap).hasMessageContaining("closed");
    assertThat(map.freeze().asMap()).isEqualTo(Map.of("a", "1"));
  }
}
