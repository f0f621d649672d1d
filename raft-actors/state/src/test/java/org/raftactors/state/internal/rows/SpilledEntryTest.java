package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.rows.TestNode.Step;

class SpilledEntryTest {

  private static final String VALUE = "x".repeat(10_000);

  private final TestNode node = new TestNode();
  private final TestReplica replica = node.startSender(1).fill(3);
  private final List<Step> commands = new ArrayList<>();

  SpilledEntryTest() {
    replica.room = 50_000;
    for (int i = 0; i < 100; i++) {
      String key = "k" + i;
      commands.add(TestReplica.step(state -> state.of(key).put("n", TEXT, VALUE)));
    }
  }

  @Test
  void largeAtomicBatch_staysWithinItsRoomAndSurvivesACrashAfterItsEnd() {
    replica.entry(commands);
    replica.end();
    node.crash(Integer.MAX_VALUE);

    assertThat(replica.mostHeld).isBetween(50_000L, 61_000L);
    TestReplica restarted = node.start(1);
    assertThat(restarted.index).isEqualTo(4);
    assertThat(restarted.content().values()).hasSize(100).containsOnly(VALUE);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 10, Integer.MAX_VALUE})
  void crashWithinTheBatch_leavesNoRows(int keptWrites) {
    node.catalog.flush();
    replica.entry(commands);
    node.crash(keptWrites);

    assertThat(node.start(1).index).isZero();
    assertThat(node.rows()).isZero();
  }

  @Test
  void closeWithinTheBatch_leavesNoRowsAndNoView() {
    replica.entry(commands);
    replica.close();

    assertThat(node.rows() + node.records()).isZero();
    assertThat(node.start(1).index).isZero();
    node.database.close();
  }

  @Test
  void refusal_undoesTheEntryAndKeepsEarlierEntriesOfTheBatch() {
    Map<String, String> before = replica.put("k1", "n", "earlier").content();
    replica.owned = key -> !key.equals("k99");

    assertThatThrownBy(() -> replica.entry(commands)).isInstanceOf(KeyNotOwnedException.class);

    replica.end();
    node.crash(Integer.MAX_VALUE);
    assertThat(node.start(1).content()).isEqualTo(before);
  }

  @Test
  void refusalOfAnEntryThatSends_keepsWhatOtherReplicasHaveWrittenMeanwhile() {
    TestReplica neighbour = node.startSender(2);
    TestReplica undisturbed = new TestNode().startSender(2);
    replica.beforeEachCommand =
        () -> {
          for (TestReplica each : List.of(neighbour, undisturbed)) {
            each.put("customer" + each.index, "balance", "100");
            each.apply(state -> state.of("shop").send("tax", "1")).end();
          }
        };
    byte[] before = replica.snapshot();
    commands.add(0, TestReplica.step(state -> state.of("k0").send("k1", "salary")));
    replica.owned = key -> !key.equals("k99");

    assertThatThrownBy(() -> replica.entry(commands)).isInstanceOf(KeyNotOwnedException.class);

    assertThat(neighbour.content()).hasSameSizeAs(commands);
    assertThat(neighbour.snapshot()).isEqualTo(undisturbed.snapshot());
    assertThat(replica.end().snapshot()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void atomicBatchOfSmallPops_keepsItsRecordAndPassesOverFewDeletedRows(boolean descending) {
    fillQueue(1000);
    replica.room = 1 << 20;
    node.database.steps = 0;

    Object last = replica.entry(Collections.nCopies(1000, pop(descending)));

    assertThat(last).isEqualTo(descending ? "1000" : "1999");
    assertThat(node.records()).isOne();
    assertThat(node.database.steps).isLessThan(40 * 1000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rowAmongPoppedRows_isFound_afterAPutOrARefusal(boolean descending) {
    fillQueue(300);
    replica.room = Long.MAX_VALUE;
    replica.owned = "q"::equals;
    replica.entry(Collections.nCopies(200, pop(descending)));
    assertThat(replica.put("q", "1150", "v").call(pop(descending))).isEqualTo("1150");

    commands.addAll(0, Collections.nCopies(100, pop(descending)));
    assertThatThrownBy(() -> replica.entry(commands)).isInstanceOf(KeyNotOwnedException.class);

    assertThat(replica.call(pop(descending))).isEqualTo(descending ? "1099" : "1200");
  }

  private void fillQueue(int rows) {
    for (int row = 0; row < rows; row++) {
      replica.put("q", String.valueOf(1000 + row), "v");
    }
    replica.end();
  }

  private static Step pop(boolean descending) {
    return state -> {
      Rows queue = state.of("q");
      String name =
          queue.scan(descending ? RowRange.all().descending() : RowRange.all(), 1).get(0).name();
      queue.delete(name);
      return name;
    };
  }
}
