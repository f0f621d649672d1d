package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.internal.storage.RocksStorage;

/**
 * Counts the work that real RocksDB has with deleted rows, which must not grow with their number.
 */
class DeletedRowsTest {

  private static final int ROUNDS = 3000;

  static List<Named<BiConsumer<DiskState, String>>> removals() {
    return List.of(
        Named.of(
            "lock that looks for the next key",
            (state, name) -> {
              state.of(name).delete("lock");
              state.of("queue").delete(name);
              assertThat(state.keysAfter(name, 1)).isEmpty();
              assertThat(state.keys(1)).isEmpty();
            }),
        Named.of("queue", (state, name) -> take(state, RowRange.all(), name)),
        Named.of("retention", (state, name) -> take(state, RowRange.all().descending(), name)),
        Named.of("range", (state, name) -> state.of("queue").deleteRange(RowRange.all())));
  }

  private static void take(DiskState state, RowRange range, String name) {
    assertThat(state.of("queue").scan(range, 2)).extracting(Row::name).containsExactly(name);
    state.of("queue").delete(name);
  }

  @ParameterizedTest
  @MethodSource("removals")
  void removal_passesOverFewDeletedRows(
      BiConsumer<DiskState, String> removal, @TempDir Path folder) {
    try (RocksStorage storage = RocksStorage.temporary(folder);
        CountedDatabase database = new CountedDatabase(storage.open())) {
      TestNode node = new TestNode();
      node.catalog = Catalog.open(database, () -> 0, new SplittableRandom(1));
      TestReplica replica = node.start(1);
      for (int round = 0; round < ROUNDS; round++) {
        String name = String.valueOf(100_000 + round);
        replica.put(name, "lock", "v").put("queue", name, "v").end();
        replica.apply(state -> removal.accept(state, name)).end();
      }

      assertThat(database.deletions / ROUNDS).isLessThan(100);
      assertThat(database.deletions).isPositive();
      assertThat(database.cursors / ROUNDS).isLessThan(10);
    }
  }

  @Test
  void passOverMarks_opensFewCursors_whenNewMarksLieAmongDeletedMarks(@TempDir Path folder) {
    try (RocksStorage storage = RocksStorage.temporary(folder);
        CountedDatabase database = new CountedDatabase(storage.open())) {
      TestNode node = new TestNode();
      node.catalog = Catalog.open(database, () -> 0, new SplittableRandom(1));
      TestReplica replica = node.startSender(1);
      Post post = ((RowsMachine<?, ?, ?>) replica.machine).post();
      BiConsumer<Kind, List<Letter>> apply =
          (kind, marks) -> {
            post.apply(replica.nextEntry(), new Packet(kind, marks));
            replica.end();
          };
      Packet pass = new Packet(Kind.LIST_RECEIVED, List.of());
      apply.accept(Kind.DELIVER, marks(10_000, Letter.Stage.ALONE));
      apply.accept(Kind.FADE, marks(10_000, Letter.Stage.ALONE));
      assertThat(post.query(pass)).isEmpty();
      long deletions = database.deletions;
      assertThat(post.query(pass)).isEmpty();
      assertThat(database.deletions).isEqualTo(deletions);

      marks(300, Letter.Stage.LIVE).forEach(mark -> apply.accept(Kind.DELIVER, List.of(mark)));
      long cursors = database.cursors;

      assertThat(post.query(pass)).hasSize(300);
      assertThat(database.cursors - cursors).isLessThan(40);
    }
  }

  private static List<Letter> marks(int count, Letter.Stage stage) {
    return IntStream.range(0, count)
        .mapToObj(i -> new Letter("bank", "k" + i, 1, 0, 0, 1).inStage(stage, 0))
        .toList();
  }

  /** RocksDB passes over the rows under a range tombstone one by one, and does not count them. */
  @Test
  void largeDeletedRange_isNotReadAgain_whileNewRowsAreFound() {
    TestNode node = new TestNode();
    TestReplica replica = node.start(1);
    for (int row = 0; row <= Write.MOST_SINGLE_DELETIONS.get(); row++) {
      replica.put("queue", "n" + row, "old").put("refilled", "n" + row, "old");
    }
    replica.end();
    replica.apply(state -> state.of("queue").deleteRange(RowRange.all()));
    replica.apply(state -> state.of("refilled").deleteRange(RowRange.all()));
    replica.put("refilled", "n1", "same batch").end().put("refilled", "n2", "later").end();
    int cursors = node.database.cursors;

    replica.apply(state -> assertThat(state.of("queue").scan(RowRange.all(), 1)).isEmpty());
    replica.apply(state -> state.of("queue").deleteRange(RowRange.all())).end();

    assertThat(node.database.cursors).isEqualTo(cursors);
    assertThat(replica.content().values()).containsExactly("same batch", "later");
  }

  @Test
  void deletedRows_areSkipped_whileRowsAreAppendedBeforeThem(@TempDir Path folder) {
    assertThat(passedByLaterScans(folder, "q", 40, row -> "0" + (1000 + row))).isZero();
  }

  @Test
  void deletedRows_areSkipped_whileRowsArePrependedAfterThem(@TempDir Path folder) {
    assertThat(passedByLaterScans(folder, "q", 40, row -> "2" + (9000 - row))).isZero();
  }

  @Test
  void deletedRows_areSkipped_withinALongKey(@TempDir Path folder) {
    assertThat(passedByLaterScans(folder, "q".repeat(2000), 1, row -> "0" + row)).isZero();
  }

  @Test
  void rangesWithLongAddresses_areBoundedAndDisplaceNoShortRange() {
    EmptyRanges empty = new EmptyRanges();
    empty.add(new byte[] {1}, new byte[] {2}, 100);
    for (int space = 0; space < 500; space++) {
      byte[] start = Layout.prefix(space, 0, new byte[64 << 10]);
      empty.add(start, Layout.afterKey(start), 100);
    }

    int kept = 0;
    for (int space = 0; space < 500; space++) {
      kept += empty.first(Layout.start(space, 0), Layout.end(space, 0), false) == null ? 0 : 1;
    }
    assertThat(kept).isBetween(20, 40);
    assertThat(empty.first(new byte[] {1}, new byte[] {2}, false)).isNotNull();
  }

  /** Deletes rows whose names begin with 1, and then writes rows and scans in turn. */
  private static long passedByLaterScans(
      Path folder, String key, int puts, IntFunction<String> names) {
    try (RocksStorage storage = RocksStorage.temporary(folder);
        CountedDatabase database = new CountedDatabase(storage.open())) {
      TestNode node = new TestNode();
      node.catalog = Catalog.open(database, () -> 0, new SplittableRandom(1));
      TestReplica replica = node.start(1);
      for (int row = 0; row < 500; row++) {
        String name = "1" + row;
        replica.put(key, name, "v").end().apply(state -> state.of(key).delete(name)).end();
      }
      TestNode.Step count = state -> state.of(key).scan(RowRange.all(), 1000).size();
      replica.machine.query(count);
      long first = database.deletions;
      assertThat(first).isPositive();
      for (int row = 1; row <= 3 * puts; row++) {
        replica.put(key, names.apply(row), "v").end();
        if (row % puts == 0) {
          assertThat(replica.machine.query(count)).isEqualTo(row);
        }
      }
      return database.deletions - first;
    }
  }
}
