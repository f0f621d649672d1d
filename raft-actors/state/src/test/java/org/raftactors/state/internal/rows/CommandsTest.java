package org.raftactors.state.internal.rows;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.raftactors.PlainCodecs.BYTES;
import static org.raftactors.PlainCodecs.TEXT;
import static org.raftactors.state.internal.rows.TestReplica.step;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.StorageFailure;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/** What commands and queries may do, and what a batch costs. */
class CommandsTest {

  private final TestNode node = new TestNode();
  private final TestReplica replica = node.start(1);

  @Test
  void batch_isOneWriteOfItsRowsAndTheRecord() {
    replica.put("a", "n", "1").put("a", "n", "2").put("b", "n", "3");
    assertThat(replica.call(state -> state.of("a").get("n", TEXT))).isEqualTo(Optional.of("2"));
    assertThat(node.database.writes).isZero();

    replica.end();

    assertThat(node.database.writes).isEqualTo(1);
    assertThat(node.database.puts).isEqualTo(3);
  }

  @Test
  void batchWithoutChanges_isNotWritten_untilTheStoredIndexLagsFar() {
    replica.fill(1);
    for (int i = 1; i < StoredState.MOST_UNWRITTEN_ENTRIES.get(); i++) {
      replica.apply(state -> state.raiseClock(0)).end();
    }
    assertThat(node.database.writes).isEqualTo(1);

    replica.apply(state -> {}).end();
    assertThat(node.database.writes).isEqualTo(2);
    replica.apply(state -> state.raiseClock(1)).end();
    assertThat(node.database.writes).isEqualTo(3);
  }

  @Test
  void deleteRange_writesATombstoneOnlyForManyRows() {
    apply1000RowsTo("a");
    replica.apply(state -> state.of("a").deleteRange(RowRange.all().before("1010"))).end();
    assertThat(node.database.tombstones).isZero();
    assertThat(node.rows()).isEqualTo(990);

    node.database.steps = 0;
    replica.apply(state -> state.of("a").deleteRange(RowRange.all().before("1999")));
    assertThat(replica.content()).containsOnlyKeys("a/1999");
    assertThat(node.database.steps).isLessThan(10);
    replica.end();

    assertThat(node.database.steps).isLessThan(Write.MOST_SINGLE_DELETIONS.get() + 10);
    assertThat(node.database.tombstones).isEqualTo(1);
    assertThat(node.rows()).isEqualTo(1);
  }

  @Test
  void scan_findsEachNewRow_inARangeThatWasEmpty() {
    node.database.pretendedDeletions = 1 << 20;
    String prefix = "n".repeat(EmptyRanges.LONGEST_ADDRESS);
    List<String> names = List.of(prefix + 5, prefix + 6, prefix + 4, "o", "n", "", "o\0");
    for (int i = 0; i < names.size(); i++) {
      assertThat(replica.put("q", names.get(i), "v").end().content()).hasSize(i + 1);
    }
  }

  @Test
  void putInAQuery_isExplained_inTheLog() {
    var put = TestReplica.step(state -> state.of("a").put("n", TEXT, "v"));

    Throwable logged = LogText.redact(catchThrowable(() -> replica.machine.query(put)));

    assertThat(logged).hasMessageContaining("a query can only read");
  }

  @Test
  void largeSnapshot_hasEachRow_acrossItsCursors() throws IOException {
    String value = "v".repeat(FrozenRows.BYTES_OF_A_CURSOR.get() / 2);
    replica.put("a", "1", value).put("a", "2", value).put("a", "3", "v").put("a", "4", "v").end();

    TestReplica copy = node.start(2).restore(4, replica.snapshot());

    assertThat(copy.content().keySet()).containsExactly("a/1", "a/2", "a/3", "a/4");
  }

  @Test
  void keys_skipsTheRowsOfAKey() {
    apply1000RowsTo("a");
    apply1000RowsTo("b");

    assertThat((List<?>) replica.machine.query(state -> state.keys(5))).hasSize(2);
    assertThat(node.database.steps).isLessThan(50);
  }

  private void apply1000RowsTo(String key) {
    for (int i = 1000; i < 2000; i++) {
      replica.put(key, "" + i, "v");
    }
    replica.end();
  }

  @Test
  void wrongKey_undoesTheWholeEntryButNoEarlierEntry() {
    replica.owned = key -> !key.equals("foreign");
    replica.put("a", "stored", "1").end();
    replica.put("a", "waiting", "2").apply(state -> state.raiseClock(5));

    assertThatThrownBy(
            () ->
                replica.entry(
                    List.of(
                        step(state -> state.of("a").deleteRange(RowRange.all())),
                        step(state -> state.raiseClock(9)),
                        step(state -> state.of("b").put("n", TEXT, "3")),
                        state -> state.of("foreign"))))
        .isInstanceOfSatisfying(
            KeyNotOwnedException.class, e -> assertThat(e.key()).isEqualTo("foreign"));

    assertThat(replica.end().content())
        .containsOnly(entry("a/stored", "1"), entry("a/waiting", "2"));
    assertThat(replica.clock()).isEqualTo(5L);
  }

  @Test
  void wrongKey_refusesTheCommand_whenItCatchesOrWrapsTheException() {
    replica.owned = "a"::equals;
    Consumer<DiskState> catching =
        state -> {
          assertThat(catchThrowable(() -> state.of("b"))).isNotNull();
          state.of("a").put("n", TEXT, "1");
        };
    Consumer<DiskState> wrapping =
        state -> {
          throw new IllegalStateException(catchThrowable(() -> state.of("b")));
        };

    assertThatThrownBy(() -> replica.apply(catching)).isInstanceOf(KeyNotOwnedException.class);
    assertThatThrownBy(() -> replica.apply(wrapping)).isInstanceOf(KeyNotOwnedException.class);
    assertThat(replica.end().content()).isEmpty();
  }

  @Test
  void query_readsOnlyTheKeysOfItsRange() {
    long position = TestNode.KEYS.position("a");
    assertThat(replica.machine.query(state -> state.owns("b"))).isEqualTo(true);

    replica.machine.onKeyRange(new KeyRange(TestNode.KEYS, position, position));

    assertThat(replica.machine.query(state -> state.owns("a"))).isEqualTo(true);
    assertThatThrownBy(() -> replica.machine.query(state -> state.of("b")))
        .isInstanceOf(KeyNotOwnedException.class);
  }

  @Test
  void query_cannotWrite() {
    for (Consumer<DiskState> write :
        List.<Consumer<DiskState>>of(
            state -> state.of("a").put("n", TEXT, "1"),
            state -> state.of("a").delete("n"),
            state -> state.of("a").deleteRange(RowRange.all()),
            state -> state.raiseClock(1))) {
      assertThatThrownBy(() -> replica.machine.query(step(write)))
          .hasMessageContaining("a query can only read");
    }
  }

  @Test
  void state_refusesEveryUse_afterItsCallOrOnAnotherThread() {
    DiskState state = (DiskState) replica.call(given -> given);
    Rows rows = (Rows) replica.call(given -> given.of("a"));
    List<Runnable> uses =
        List.of(
            () -> state.of("a"),
            () -> state.owns("a"),
            () -> state.keys(1),
            () -> state.keysAfter("a", 1),
            state::clock,
            () -> state.raiseClock(1),
            () -> rows.get("n", TEXT),
            () -> rows.put("n", TEXT, "1"),
            () -> rows.delete("n"),
            () -> rows.deleteRange(RowRange.all()),
            () -> rows.scan(RowRange.all(), 1));

    for (Runnable use : uses) {
      assertThatThrownBy(() -> replica.apply(later -> use.run()))
          .hasMessageContaining("valid only during the call");
    }
    assertThatThrownBy(
            () ->
                replica.call(
                    given ->
                        CompletableFuture.supplyAsync(given::clock, job -> new Thread(job).start())
                            .join()))
        .hasMessageContaining("only on the thread of that call");
  }

  @Test
  void failedRead_neverBecomesAResult() {
    List<Consumer<DiskState>> reads =
        List.of(
            state -> state.of("k0").get("n", TEXT),
            state -> state.of("k0").scan(RowRange.all(), 1),
            state -> state.keys(1));
    for (Consumer<DiskState> read : reads) {
      for (boolean isCommand : List.of(true, false)) {
        TestNode failing = new TestNode();
        TestReplica victim = failing.start(1).fill(1);
        TestNode.Step swallowing = state -> catchThrowable(() -> read.accept(state));
        failing.disk.failReadAfter(0);

        assertThatThrownBy(
                () ->
                    (isCommand ? victim.call(swallowing) : victim.machine.query(swallowing))
                        .hashCode())
            .isInstanceOf(StorageFailure.class);

        assertThatThrownBy(victim::end).isInstanceOf(StorageFailure.class);
        assertThatThrownBy(victim::content).isInstanceOf(StorageFailure.class);
        assertThat(failing.failures).hasSize(1);
        victim.close();
        assertThat(failing.leases).isZero();
        failing.database.close();
      }
    }
  }

  @Test
  void storageFailureOfTheApplication_doesNotFailTheDatabase() {
    replica.fill(1);

    assertThatThrownBy(
            () ->
                replica.apply(
                    state ->
                        state
                            .of("k0")
                            .scan(
                                RowRange.all(),
                                row -> {
                                  throw new StorageFailure("another disk");
                                })))
        .hasMessage("another disk");

    assertThat(node.failures).isEmpty();
    node.database.close();
  }

  @Test
  void put_refusesALargeRow_whileTheCommandMayGoOn() {
    String longKey = "k".repeat(Rows.MAX_KEY_BYTES + 1);
    byte[] longName = new byte[Rows.MAX_NAME_BYTES + 1];

    replica.apply(
        state -> {
          Rows rows = state.of("a");
          assertThatThrownBy(() -> state.of(longKey).put("n", TEXT, ""))
              .hasMessage("the key of a row has 2097153 bytes: it must have at most 2097152");
          assertThatThrownBy(() -> rows.put(longName, TEXT, ""))
              .hasMessageStartingWith("the name of a row has 2097153 bytes");
          assertThatThrownBy(() -> rows.put("n", BYTES, new byte[Rows.MAX_VALUE_BYTES + 1]))
              .hasMessageStartingWith("the value of a row has 67108865 bytes");
          assertThat(state.of(longKey).get(longName, TEXT)).isEmpty();
          rows.put("n", TEXT, "fits");
        });

    assertThat(replica.end().content()).containsOnly(entry("a/n", "fits"));
  }

  @Test
  void keysAndNames_stayApart_withHalvesOfSurrogatePairs() throws Exception {
    List<String> texts =
        List.of("", "?", "\ud800", "\udc00", "\udc00\ud800", "a😀\ud83d", "\ud7ff");
    List<Map.Entry<String, String>> expected = new ArrayList<>();
    for (String key : texts) {
      for (String name : texts) {
        replica.put(key, name, "" + expected.size());
        expected.add(entry(key + "/" + name, "" + expected.size()));
      }
    }

    TestReplica copy = node.start(2).restore(1, replica.end().snapshot());

    assertThat(copy.content().entrySet()).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void hash_tellsDifferentWritesApart() {
    Stream.<Consumer<DiskState>>of(
            state -> {},
            state -> state.of("a").put("bc", TEXT, "d"),
            state -> state.of("ab").put("c", TEXT, "d"),
            state -> state.of("a").put("b", TEXT, "cd"),
            state -> state.of("a").put("bc", TEXT, "e"),
            state -> state.of("a").put("bc", TEXT, "\0d"),
            state -> state.of("a").put("bc", TEXT, ""),
            state -> state.of("a").delete("bc"),
            state -> state.of("a").deleteRange(RowRange.all()),
            state -> state.of("a").deleteRange(RowRange.all().from("b")),
            state -> state.of("a").deleteRange(RowRange.all().before("b")),
            state -> state.raiseClock(1),
            state -> state.raiseClock(2))
        .forEach(replica::apply);

    assertThat(replica.hashes).hasSize(13).doesNotHaveDuplicates();
  }

  @Test
  void hash_dependsOnTheOrderOfWritesOnlyWhereTheRowsDo() {
    assertThat(hashOf("x=1", "y=2")).isEqualTo(hashOf("y=2", "x=1"));
    assertThat(hashOf("x=1", "x=2")).isNotEqualTo(hashOf("x=2", "x=1"));
    assertThat(hashOf("x=1", "clear")).isNotEqualTo(hashOf("clear", "x=1"));
  }

  private long hashOf(String... writes) {
    replica.apply(
        state -> {
          for (String write : writes) {
            if (write.equals("clear")) {
              state.of("a").deleteRange(RowRange.all());
            } else {
              state.of("a").put(write.substring(0, 1), TEXT, write.substring(2));
            }
          }
        });
    return replica.hashes.get(replica.hashes.size() - 1);
  }
}
