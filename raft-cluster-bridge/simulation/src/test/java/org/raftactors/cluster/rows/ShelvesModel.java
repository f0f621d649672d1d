package org.raftactors.cluster.rows;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.linearizability.SequentialModel;

/**
 * Runs the requests of {@link Shelves} over plain maps, which do what the documentation of {@link
 * Rows} says and share no code with the adapter. Names and values are kept in hexadecimal, which
 * has the order of unsigned bytes.
 */
final class ShelvesModel
    implements SequentialModel<ShelvesModel.State, Operation<String, String>, String> {

  private static final HexFormat HEX = HexFormat.of();
  private static final Comparator<String> BY_POSITION =
      Comparator.comparing(new KeySpace(1)::position, Long::compareUnsigned)
          .thenComparing(Comparator.<String>naturalOrder());

  record State(Map<String, TreeMap<String, String>> rows, long clock) {}

  @Override
  public Object partition(Operation<String, String> input) {
    return "all keys";
  }

  @Override
  public State initial() {
    return new State(Map.of(), 0);
  }

  @Override
  public @Nullable State step(
      State state, Operation<String, String> input, @Nullable String output) {
    String request =
        input instanceof Operation.Command<String, String> command
            ? command.command()
            : ((Operation.Query<String, String>) input).query();
    Maps maps = new Maps(state, key -> true);
    // The maps would take the writes, and the product must refuse them.
    String expected = new Shelves().query(request.replace(";tryToWrite", ";refused"), maps);
    return output == null || (output.equals(expected) && !output.contains(Shelves.BROKEN))
        ? maps.state()
        : null;
  }

  @Override
  public boolean onlyObserves(Operation<String, String> input, @Nullable String output) {
    return input instanceof Operation.Query;
  }

  /** A copy of a state, of which a partition owns some keys. */
  static final class Maps implements DiskState {
    private final Map<String, TreeMap<String, String>> rows = new TreeMap<>(BY_POSITION);
    private final Predicate<String> owned;
    private long clock;
    private @Nullable KeyNotOwnedException refusal;

    Maps(State state, Predicate<String> owned) {
      this.owned = owned;
      state.rows().forEach((key, ofKey) -> rows.put(key, new TreeMap<>(ofKey)));
      clock = state.clock();
    }

    State state() {
      rows.values().removeIf(Map::isEmpty);
      return new State(rows, clock);
    }

    void throwIfRefused() {
      if (refusal != null) {
        throw refusal;
      }
    }

    @Override
    public Rows of(String key) {
      if (!owns(key)) {
        refusal = new KeyNotOwnedException(key);
        throw refusal;
      }
      return new MapRows(rows.computeIfAbsent(key, any -> new TreeMap<>()));
    }

    @Override
    public boolean owns(String key) {
      return owned.test(key);
    }

    @Override
    public List<String> keys(int limit) {
      return keys(key -> true, limit);
    }

    private List<String> keys(Predicate<String> wanted, int limit) {
      return rows.keySet().stream()
          .filter(owned)
          .filter(wanted.and(key -> !rows.getOrDefault(key, new TreeMap<>()).isEmpty()))
          .limit(limit)
          .toList();
    }

    @Override
    public List<String> keysAfter(String last, int limit) {
      return keys(key -> BY_POSITION.compare(key, last) > 0, limit);
    }

    @Override
    public long clock() {
      return clock;
    }

    @Override
    public void raiseClock(long value) {
      clock = Math.max(clock, value);
    }
  }

  private record MapRows(TreeMap<String, String> rows) implements Rows {
    @Override
    public <T> Optional<T> get(byte[] name, Codec<T> codec) {
      return Optional.ofNullable(rows.get(HEX.formatHex(name))).map(value -> decode(value, codec));
    }

    @Override
    public <T> void put(byte[] name, Codec<T> codec, T value) {
      rows.put(HEX.formatHex(name), HEX.formatHex(codec.encode(value)));
    }

    @Override
    public void delete(byte[] name) {
      rows.remove(HEX.formatHex(name));
    }

    @Override
    public void deleteRange(RowRange range) {
      rows.keySet().removeIf(name -> isIn(range, name));
    }

    /** Messages are not among the rows. */
    @Override
    public void send(String to, Object command) {}

    @Override
    public void scan(RowRange range, Predicate<Row> visitor) {
      var ordered = range.isDescending() ? rows.descendingMap() : rows;
      for (var row = ordered.firstEntry(); row != null; row = ordered.higherEntry(row.getKey())) {
        if (isIn(range, row.getKey()) && !visitor.test(new Found(row.getKey(), row.getValue()))) {
          return;
        }
      }
    }

    private static boolean isIn(RowRange range, String name) {
      return name.compareTo(HEX.formatHex(range.start())) >= 0
          && range.end().map(end -> name.compareTo(HEX.formatHex(end)) < 0).orElse(true);
    }
  }

  private record Found(String hexName, String hexValue) implements Row {
    @Override
    public byte[] nameBytes() {
      return HEX.parseHex(hexName);
    }

    @Override
    public <T> T value(Codec<T> codec) {
      return decode(hexValue, codec);
    }

    @Override
    public int valueSize() {
      return hexValue.length() / 2;
    }
  }

  private static <T> T decode(String hex, Codec<T> codec) {
    return codec.decode(HEX.parseHex(hex), 0, hex.length() / 2);
  }
}
