package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotView;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

class RowsRecorderTest {

  private static final byte[] ID = {1};

  private final TestNode node = new TestNode();
  private final TestReplica replica = node.startSender(1);

  private static Recorder recorder(TestReplica of) {
    return ((RowsMachine<?, ?, ?>) of.machine).recorder();
  }

  @Test
  void recordedChanges_giveTheResultsRowsAndHashesOfBareCommands() {
    TestReplica bare = node.startSender(2);
    replica.roomToWait = 20_000;
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 200; round++) {
      Recorder.Draft draft = recorder(replica).draft();
      List<byte[]> records = new ArrayList<>();
      var before = replica.content();
      for (int entry = 0; entry < 5; entry++) {
        TestNode.Step command = command(random.nextLong());
        Changes changes = new Changes();
        draft.beginEntry();
        Object result = draft.run(replica.nextEntry(), command, true, changes);
        if (random.nextInt(4) == 0) {
          draft.undoEntry();
        } else {
          records.add(changes.endCommand());
          assertThat(result).isEqualTo(bare.call(command));
        }
      }
      assertThat(replica.content()).isEqualTo(before);
      records.forEach(each -> recorder(replica).redo(replica.nextEntry(), each));
      replica.end();
    }
    assertThat(replica.snapshot()).isEqualTo(bare.end().snapshot());
    assertThat(replica.hashes).isEqualTo(bare.hashes);
  }

  private static TestNode.Step command(long seed) {
    return state -> {
      SplittableRandom random = new SplittableRandom(seed);
      List<Object> seen = new ArrayList<>(List.of(state.clock(), state.keys(9)));
      for (int i = 0; i < 6; i++) {
        Rows rows = state.of(List.of("", "a", "\ud800").get(random.nextInt(3)));
        String name = "n".repeat(random.nextInt(8));
        switch (random.nextInt(12)) {
          case 0 -> rows.delete(name);
          case 1 -> rows.deleteRange(RowRange.all().from(name));
          case 2 -> rows.deleteRange(RowRange.all().before(name));
          case 3 -> rows.send(name, "message");
          case 4 -> state.raiseClock(state.clock() + 1);
          default -> rows.put(name, TEXT, "v".repeat(random.nextInt(300)));
        }
        rows.scan(RowRange.all(), 9).forEach(row -> seen.add(row.name() + row.value(TEXT)));
      }
      return seen;
    };
  }

  @Test
  void commandWithTooManyChanges_fails_whenItCatchesThat() {
    TestNode.Step endless =
        state -> {
          try {
            while (true) {
              state.of("k").delete("");
            }
          } catch (IllegalStateException e) {
            return "caught";
          }
        };

    assertThatThrownBy(
            () -> recorder(replica).draft().run(replica.nextEntry(), endless, true, new Changes()))
        .hasMessageContaining("100,000 changes");
  }

  @Test
  void messages_countTheKeyOfTheirSender_forEachRow() {
    assertThat(sendMany("k".repeat(36))).isEqualTo("sent");
    assertThatThrownBy(() -> sendMany("k".repeat(2_000))).hasMessageContaining("keys may take");
  }

  private Object sendMany(String sender) {
    TestNode.Step payroll =
        state -> {
          Rows rows = state.of(sender);
          for (int i = 0; i < 70_000; i++) {
            rows.send("p" + i, "pay");
          }
          return "sent";
        };
    return recorder(replica).draft().run(replica.nextEntry(), payroll, true, new Changes());
  }

  @Test
  void drop_sparesAllOtherRows_afterASplitHasMovedIds() throws IOException {
    KeyRange upper = new KeyRange(TestNode.KEYS, Long.MIN_VALUE, -1);
    keepIds(replica.fill(9));
    try (SnapshotView seed = replica.machine.split(upper).snapshot()) {
      replica.end();
      TestReplica child = node.start(2).restore(1, TestReplica.bytesOf(seed));
      TestReplica copy = node.start(3).restore(1, replica.snapshot());
      assertThat(List.of(has(copy, 0, 300), has(copy, 0, -300), has(child, 0, 300)))
          .containsExactly(true, false, false);

      drop(replica);
      drop(copy);

      assertThat(List.of(has(replica, 0, 300), has(replica, 1, 300), has(child, 0, -300)))
          .containsExactly(false, true, true);
      assertThat(replica.snapshot()).isEqualTo(copy.snapshot());
      assertThat(replica.hashes).as("hashes with other extents").endsWith(copy.hashes.get(0));
    }
  }

  @Test
  void droppedSection_takesIdsAgain() throws IOException {
    keepIds(replica);
    byte[] full = replica.snapshot();
    drop(replica);

    keepIds(replica);

    assertThat(node.start(2).restore(1, replica.snapshot()).snapshot()).isEqualTo(full);
    assertThat(full[8]).as("the version").isEqualTo((byte) 3);
  }

  private static void keepIds(TestReplica at) {
    recorder(at)
        .changeIds(
            at.nextEntry(),
            ids -> {
              for (long position = -300; position <= 300; position++) {
                ids.put(0, position, ID, ID);
                ids.put(1, position, ID, ID);
              }
            });
    at.end();
  }

  private static void drop(TestReplica at) {
    recorder(at).changeIds(at.nextEntry(), ids -> ids.drop(1));
    at.end();
  }

  private static boolean has(TestReplica at, int section, long position) {
    return recorder(at).draft().ids().get(section, position, ID) != null;
  }
}
