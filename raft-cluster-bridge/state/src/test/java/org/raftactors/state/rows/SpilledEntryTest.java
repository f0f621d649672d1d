package org.raftactors.state.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.state.rows.TestNode.Step;

class SpilledEntryTest {

  private static final String VALUE = "x".repeat(10_000);

  private final TestNode node = new TestNode();
  private final TestReplica replica = node.start(1).fill(3);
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
}
