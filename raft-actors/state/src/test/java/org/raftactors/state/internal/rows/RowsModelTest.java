package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.PlainCodecs.TEXT;
import static org.raftactors.state.internal.rows.TestNode.KEYS;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.rows.TestNode.Step;

/**
 * Runs random commands on plain sorted maps and on two replicas. The first replica ends its batches
 * at random places, lets their rows wait, spills entries, restarts, splits and merges. The second
 * replica keeps one batch open. All three must give the same results, and the replicas the same
 * hashes and snapshots. Each replica has a neighbour, which writes and sends between its commands.
 */
class RowsModelTest {

  private static final HexFormat HEX = HexFormat.of();
  private static final String FOREIGN = "foreign";

  /** The two halves of surrogate pairs have the same position as the question mark. */
  private static final List<String> NAMES_OF_KEYS = List.of("", "a", "ab", "?", "\ud800", "\udc00");

  private static final byte[] LETTERS = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff};

  @Test
  void rows_doNotDependOnBatchesRestartsSplitsOrMerges() throws IOException {
    for (int seed = 0; seed < Integer.getInteger("rows.seeds", 15); seed++) {
      run(seed);
    }
  }

  private static void run(int seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    TestNode node = new TestNode(seed);
    TestReplica batched = node.startSender(1);
    TestReplica unbatched = new TestNode(seed + 1).startSender(1);
    TestReplica neighbour = node.startSender(3);
    TestReplica undisturbed = new TestNode(seed + 2).startSender(3);
    unbatched.beforeEachCommand = paysOn(undisturbed);
    Model model = new Model();
    int batchLength = 1 + random.nextInt(20);
    for (int entry = 0; entry < 150; entry++) {
      List<Step> commands =
          random.longs(1 + random.nextInt(3)).mapToObj(Script::new).map(Step.class::cast).toList();
      Model changed = model.copy();
      Object expected = "refused";
      try {
        for (Step command : commands) {
          expected = command.apply(changed);
        }
        model = changed;
      } catch (KeyNotOwnedException e) {
        expected = "refused";
      }
      batched.room = seed % 2 == 0 ? Long.MAX_VALUE : random.nextInt(2000);
      batched.roomToWait = seed % 3 == 0 ? 0 : 50_000;
      batched.beforeEachCommand = paysOn(neighbour);
      node.database.pretendedDeletions = random.nextInt(3) * 1000L;
      String where = "seed " + seed + ", entry " + entry;
      assertThat(outcome(batched, commands)).as(where).isEqualTo(expected);
      assertThat(outcome(unbatched, commands)).as(where).isEqualTo(expected);
      assertThat(batched.hashes).as(where).isEqualTo(unbatched.hashes);
      if (random.nextInt(batchLength) == 0) {
        neighbour.close();
        batched = disturb(node, batched.end(), random);
        neighbour = node.startSender(3);
      }
    }
    assertThat(batched.end().snapshot()).isEqualTo(unbatched.snapshot());
    assertThat(neighbour.snapshot()).as("seed %d", seed).isEqualTo(undisturbed.snapshot());
    neighbour.close();
    node.factory.discard(TestNode.context(3));
    node.catalog.tidy();
    assertThat(node.rows()).isEqualTo(model.rows());
    node.database.close();
  }

  private static Runnable paysOn(TestReplica neighbour) {
    return () ->
        neighbour
            .put("a", "payment " + neighbour.index, "1")
            .apply(state -> state.of("a").send("b", "1"))
            .end();
  }

  private static Object outcome(TestReplica replica, List<Step> commands) {
    replica.owned = key -> !key.equals(FOREIGN);
    replica.hashes.clear();
    try {
      return replica.entry(commands);
    } catch (KeyNotOwnedException e) {
      return "refused";
    }
  }

  private static TestReplica disturb(TestNode node, TestReplica replica, SplittableRandom random)
      throws IOException {
    int choice = random.nextInt(10);
    if (choice == 0) {
      replica.close();
      node.crash(Integer.MAX_VALUE);
      return node.startSender(1);
    } else if (choice == 1) {
      byte[] snapshot = replica.snapshot();
      replica.close();
      return node.startSender(1).restore(replica.index, snapshot);
    } else if (choice < 5) {
      long boundary = KEYS.position(pick(random)) + random.nextInt(2);
      KeyRange range =
          random.nextBoolean() ? new KeyRange(KEYS, 0, boundary) : new KeyRange(KEYS, boundary, -1);
      TestReplica part = new TestReplica(replica.machine.split(range));
      replica.end();
      TestReplica child = node.start(2).restore(1, part.snapshot());
      part.close();
      TestReplica source = node.temporary().restore(1, child.snapshot());
      child.close();
      replica.machine.merge(source.machine, range);
      source.close();
      replica.end();
      node.factory.discard(TestNode.context(2));
    } else if (choice == 5) {
      replica.timeOut();
    }
    return replica;
  }

  private static String pick(SplittableRandom random) {
    return NAMES_OF_KEYS.get(random.nextInt(NAMES_OF_KEYS.size()));
  }

  /** A command that makes the same random calls each time, and returns all that it has read. */
  private record Script(long seed) implements Step {

    @Override
    public Object apply(DiskState state) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Object> seen = new ArrayList<>();
      for (int calls = random.nextInt(8); calls > 0; calls--) {
        Rows rows = state.of(random.nextInt(60) == 0 ? FOREIGN : pick(random));
        switch (random.nextInt(10)) {
          case 0 -> seen.add(rows.get(name(random), TEXT));
          case 1, 2, 3 -> scan(rows, random, seen);
          case 4 -> seen.add(state.keys(1 + random.nextInt(7)));
          case 5 -> seen.add(state.keysAfter(pick(random), 1 + random.nextInt(7)));
          case 6 -> state.raiseClock(state.clock() + random.nextInt(-2, 3));
          default -> random.ints(random.nextInt(12)).forEach(each -> write(rows, random));
        }
      }
      seen.add(state.clock());
      return seen;
    }

    private static void scan(Rows rows, SplittableRandom random, List<Object> seen) {
      boolean writes = random.nextInt(3) == 0;
      RowRange range = range(random);
      rows.scan(
          random.nextBoolean() ? range.descending() : range,
          row -> {
            if (writes) {
              write(rows, random);
            }
            seen.add(HEX.formatHex(row.nameBytes()) + "=" + row.value(TEXT) + row.valueSize());
            return random.nextInt(30) > 0;
          });
    }

    private static void write(Rows rows, SplittableRandom random) {
      int choice = random.nextInt(30);
      if (choice == 0) {
        rows.deleteRange(range(random));
      } else if (choice > 27) {
        rows.send(pick(random), "message " + random.nextInt(1000));
      } else if (choice < 6) {
        rows.delete(name(random));
      } else {
        rows.put(name(random), TEXT, choice == 6 ? "" : "v" + random.nextInt(1000));
      }
    }

    private static RowRange range(SplittableRandom random) {
      return switch (random.nextInt(6)) {
        case 0 -> RowRange.all();
        case 1 -> RowRange.all().after(name(random));
        case 2 -> RowRange.all().before(name(random));
        case 3 -> RowRange.withPrefix(name(random));
        default -> RowRange.all().from(name(random)).before(name(random));
      };
    }

    private static byte[] name(SplittableRandom random) {
      byte[] name = new byte[random.nextInt(20) == 0 ? 0 : 1 + random.nextInt(3)];
      for (int i = 0; i < name.length; i++) {
        name[i] = LETTERS[random.nextInt(LETTERS.length)];
      }
      return name;
    }
  }

  private static final class Model implements DiskState {

    private final NavigableMap<String, NavigableMap<byte[], byte[]>> keys =
        new TreeMap<>(
            Comparator.comparing(KEYS::position, Long::compareUnsigned)
                .thenComparing(key -> Text.encode(key).length)
                .thenComparing(Text::encode, Arrays::compareUnsigned));
    private long clock;

    /** The sender and the target of each message. */
    private final List<List<String>> sent = new ArrayList<>();

    /** Each message takes a row, and so does the mark of each pair. */
    int rows() {
      return keys.values().stream().mapToInt(Map::size).sum()
          + sent.size()
          + Set.copyOf(sent).size();
    }

    Model copy() {
      Model copy = new Model();
      keys.forEach((key, rows) -> copy.keys.put(key, new TreeMap<>(rows)));
      copy.sent.addAll(sent);
      copy.clock = clock;
      return copy;
    }

    @Override
    public Rows of(String key) {
      if (!owns(key)) {
        throw new KeyNotOwnedException(key);
      }
      return new ModelRows(
          keys.computeIfAbsent(key, absent -> new TreeMap<>(Arrays::compareUnsigned)),
          to -> sent.add(List.of(key, to)));
    }

    @Override
    public boolean owns(String key) {
      return !key.equals(FOREIGN);
    }

    @Override
    public List<String> keys(int limit) {
      return first(keys, limit);
    }

    @Override
    public List<String> keysAfter(String key, int limit) {
      return first(keys.tailMap(key, false), limit);
    }

    private static List<String> first(Map<String, NavigableMap<byte[], byte[]>> keys, int limit) {
      return keys.entrySet().stream()
          .filter(key -> !key.getValue().isEmpty())
          .map(Map.Entry::getKey)
          .limit(limit)
          .toList();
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

  private record ModelRows(NavigableMap<byte[], byte[]> rows, Consumer<String> sendTo)
      implements Rows {

    @Override
    public void send(String to, Object command) {
      sendTo.accept(to);
    }

    @Override
    public <T> Optional<T> get(byte[] name, Codec<T> codec) {
      return Optional.ofNullable(rows.get(name)).map(bytes -> codec.decode(bytes, 0, bytes.length));
    }

    @Override
    public <T> void put(byte[] name, Codec<T> codec, T value) {
      rows.put(name, codec.encode(value));
    }

    @Override
    public void delete(byte[] name) {
      rows.remove(name);
    }

    @Override
    public void deleteRange(RowRange range) {
      within(range).clear();
    }

    @Override
    public void scan(RowRange range, Predicate<Row> visitor) {
      NavigableMap<byte[], byte[]> view =
          range.isDescending() ? within(range).descendingMap() : within(range);
      Map.Entry<byte[], byte[]> row = view.firstEntry();
      while (row != null && visitor.test(new ModelRow(row))) {
        row = view.higherEntry(row.getKey());
      }
    }

    private NavigableMap<byte[], byte[]> within(RowRange range) {
      byte[] start = range.start();
      return range
          .end()
          .map(end -> rows.subMap(start, true, Layout.isBefore(end, start) ? start : end, false))
          .orElseGet(() -> rows.tailMap(start, true));
    }
  }

  private record ModelRow(Map.Entry<byte[], byte[]> row) implements Row {

    @Override
    public byte[] nameBytes() {
      return row.getKey();
    }

    @Override
    public <T> T value(Codec<T> codec) {
      return codec.decode(row.getValue(), 0, valueSize());
    }

    @Override
    public int valueSize() {
      return row.getValue().length;
    }
  }
}
