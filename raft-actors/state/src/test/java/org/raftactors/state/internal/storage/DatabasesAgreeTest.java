package org.raftactors.state.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * Gives the map of the simulations and RocksDB the same random operations, and compares all that
 * they return. After a reopening without a flush, RocksDB must have a state that the map could have
 * been left with.
 */
@Tag("long")
class DatabasesAgreeTest {

  private static final int SEEDS = Integer.getInteger("differential.seeds", 3);
  private static final int STEPS = 600;
  private static final byte[] LAST_BATCH = {0};
  private static final byte[] END = {-1};
  private static final byte[] NAME_BYTES = {0, 1, 0x7f, -0x80, -1};

  @Test
  void randomOperations_haveTheSameResults(@TempDir Path directory) {
    Map<String, Integer> reached = new TreeMap<>();
    for (int seed = 1; seed <= SEEDS; seed++) {
      try (Run run = new Run(directory.resolve("seed-" + seed), seed, reached)) {
        for (int step = 0; step < STEPS; step++) {
          run.step();
        }
      }
    }

    assertThat(reached)
        .containsKeys("lost batches", "kept batches without a flush", "ingested load", "old view");
  }

  private record Both<T>(T map, T rocks) {
    void each(Consumer<T> action) {
      action.accept(map);
      action.accept(rocks);
    }

    <U> Both<U> open(Function<T, U> opener) {
      return new Both<>(opener.apply(map), opener.apply(rocks));
    }
  }

  /** The keys of one load begin with the number of an area that has had no keys before. */
  private static final class Run implements AutoCloseable {
    private final long seed;
    private final SplittableRandom random;
    private final Map<String, Integer> reached;
    private final MemoryDisk disk;
    private final RocksStorage storage;
    private final List<Both<Database.View>> views = new ArrayList<>();
    private final List<Both<Reader.Cursor>> cursors = new ArrayList<>();

    /** For each batch that a reopening may end with, the number of the map's changes up to it. */
    private final TreeMap<Integer, Integer> changesUpTo = new TreeMap<>(Map.of(0, 0));

    /** For each area that was loaded since the last flush, the batch that makes it durable. */
    private final Map<Integer, Integer> durableWith = new TreeMap<>();

    private final Set<Integer> retired = new TreeSet<>();
    private Both<Database> databases;
    private int batches;
    private int areas = 1;

    Run(Path directory, long seed, Map<String, Integer> reached) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.reached = reached;
      this.disk = new MemoryDisk(seed);
      // The write buffer is so small that RocksDB also flushes by itself.
      this.storage = new RocksStorage(new RocksSettings(directory, 8 << 20, 64 << 10, 0, 0), null);
      this.databases = new Both<>(disk.open(), openCached());
    }

    private Database openCached() {
      return new CachedDatabase(storage.open(), key -> true, HeapShare.of(1 << 16), 1 << 16);
    }

    void step() {
      int drawn = random.nextInt(100);
      if (drawn < 40) {
        write(randomChanges());
      } else if (drawn < 75) {
        read();
      } else if (drawn < 80) {
        views.add(databases.open(Database::view));
      } else if (drawn < 92) {
        moveOrOpenCursor();
      } else if (drawn < 95) {
        load();
      } else if (drawn < 96) {
        retireAnArea();
      } else if (drawn < 98) {
        databases.each(Database::flush);
        noteDurable(changesUpTo.lastKey());
      } else {
        reopen();
      }
    }

    private byte[] key() {
      int area = 1 + random.nextInt(areas);
      return key(random.nextBoolean() || retired.contains(area) ? 1 : area);
    }

    private byte[] key(int area) {
      byte[] key = new byte[1 + random.nextInt(4)];
      key[0] = (byte) area;
      for (int i = 1; i < key.length; i++) {
        key[i] = NAME_BYTES[random.nextInt(NAME_BYTES.length)];
      }
      return key;
    }

    private byte[] value(int size) {
      byte[] value = new byte[size];
      random.nextBytes(value);
      return value;
    }

    private Consumer<Database.Batch> randomChanges() {
      Consumer<Database.Batch> changes = batch -> {};
      for (int left = random.nextInt(8); left > 0; left--) {
        byte[] key = key();
        byte[] end = random.nextInt(4) == 0 ? key() : key(key[0]);
        byte[] value = value(random.nextInt(8) == 0 ? 12_000 : random.nextInt(4));
        changes =
            changes.andThen(
                switch (random.nextInt(12)) {
                  case 0 -> batch -> batch.deleteRange(key, end);
                  case 1, 2 -> batch -> batch.delete(key);
                  default -> batch -> batch.put(key, value);
                });
      }
      return changes;
    }

    private void write(Consumer<Database.Batch> changes) {
      byte[] number = ByteBuffer.allocate(Integer.BYTES).putInt(++batches).array();
      databases.each(
          database -> {
            try (Database.Batch abandoned = database.batch();
                Database.Batch batch = database.batch()) {
              abandoned.put(new byte[] {1}, number);
              changes.accept(batch);
              batch.put(LAST_BATCH, number);
              batch.write();
            }
          });
      changesUpTo.put(batches, disk.unflushed());
    }

    private void read() {
      Both<? extends Reader> readers = databases;
      if (!views.isEmpty() && random.nextBoolean()) {
        readers = views.get(random.nextInt(views.size()));
        reached.merge("old view", 1, Integer::sum);
      }
      byte[] key = key();
      byte[] end = key();
      boolean descending = random.nextBoolean();
      agree(readers.open(reader -> text(reader.get(key))));
      agree(readers.open(reader -> entries(reader, key, end, descending)));
    }

    /** A cursor that stays open shows the entries as they were at its opening. */
    private void moveOrOpenCursor() {
      if (cursors.isEmpty() || random.nextInt(4) == 0) {
        byte[] start = key(1);
        boolean descending = random.nextBoolean();
        cursors.add(databases.open(database -> database.cursor(start, END, descending)));
        return;
      }
      Both<Reader.Cursor> cursor = cursors.get(random.nextInt(cursors.size()));
      if (agree(cursor.open(each -> each.next() ? entry(each) : "")).isEmpty()) {
        cursor.each(Reader.Cursor::close);
        cursors.remove(cursor);
      }
    }

    private void load() {
      int area = ++areas;
      boolean ingested = !reached.containsKey("ingested load") || random.nextInt(20) == 0;
      TreeMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
      for (int left = ingested ? 200 : random.nextInt(40); left > 0; left--) {
        entries.put(key(area), value(ingested ? (int) (RocksLoad.BUFFERED_BYTES / 40) : 3));
      }
      boolean finished = ingested || random.nextInt(4) > 0;
      databases.each(
          database -> {
            try (Database.Load load = database.load()) {
              entries.forEach(load::add);
              if (finished) {
                load.finish();
              }
            }
          });
      durableWith.put(area, finished ? batches + 1 : Integer.MAX_VALUE);
      if (ingested) {
        reached.merge("ingested load", 1, Integer::sum);
      }
      if (!finished) {
        clear(area);
      }
    }

    /** Deletes an area of which the contract does not say which entries it has. */
    private void clear(int area) {
      write(batch -> batch.deleteRange(startOf(area), startOf(area + 1)));
      durableWith.put(area, batches);
    }

    /** Open views and cursors must still show an area whose space is given back. */
    private void retireAnArea() {
      int area = 1 + random.nextInt(areas);
      if (area > 1 && retired.add(area)) {
        clear(area);
        databases.each(database -> database.reclaim(startOf(area), startOf(area + 1)));
      }
      storage.reclaim();
    }

    private static byte[] startOf(int area) {
      return new byte[] {(byte) area};
    }

    private void reopen() {
      closeHandles();
      databases.rocks().close();
      Database rocks = openCached();
      byte[] number = rocks.get(LAST_BATCH);
      int kept = number == null ? 0 : ByteBuffer.wrap(number).getInt();
      assertThat(changesUpTo).as("seed %d: no flushed batch is lost", seed).containsKey(kept);
      if (kept < changesUpTo.lastKey()) {
        reached.merge("lost batches", 1, Integer::sum);
      }
      if (kept > changesUpTo.firstKey()) {
        reached.merge("kept batches without a flush", 1, Integer::sum);
      }
      disk.crash(changesUpTo.getOrDefault(kept, 0));
      databases = new Both<>(disk.open(), rocks);
      List<Integer> uncertain =
          durableWith.entrySet().stream()
              .filter(area -> area.getValue() > kept)
              .map(Map.Entry::getKey)
              .toList();
      noteDurable(kept);
      uncertain.forEach(this::clear);
      retired.forEach(this::clear); // The next opening of the real store deletes what is left.
      agree(databases.open(database -> entries(database, LAST_BATCH, END, false)));
    }

    private void noteDurable(int batch) {
      changesUpTo.clear();
      changesUpTo.put(batch, 0);
      durableWith.clear();
    }

    private <T> T agree(Both<T> results) {
      assertThat(results.rocks()).as("seed %d, batch %d", seed, batches).isEqualTo(results.map());
      return results.map();
    }

    private void closeHandles() {
      cursors.forEach(cursor -> cursor.each(Reader.Cursor::close));
      cursors.clear();
      views.forEach(view -> view.each(Database.View::close));
      views.clear();
    }

    @Override
    public void close() {
      closeHandles();
      databases.each(Database::close);
      storage.close();
    }
  }

  private static List<String> entries(Reader reader, byte[] start, byte[] end, boolean descending) {
    List<String> entries = new ArrayList<>();
    try (Reader.Cursor cursor = reader.cursor(start, end, descending)) {
      while (cursor.next()) {
        entries.add(entry(cursor));
      }
    }
    return entries;
  }

  private static String entry(Reader.Cursor cursor) {
    return HexFormat.of().formatHex(cursor.key()) + "=" + text(cursor.value());
  }

  private static String text(byte @Nullable [] value) {
    return value == null ? "absent" : value.length + " bytes #" + Arrays.hashCode(value);
  }
}
