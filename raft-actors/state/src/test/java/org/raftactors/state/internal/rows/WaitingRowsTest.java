package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.StorageFailure;

/** Each test begins with one batch in the database, and two batches that wait. */
class WaitingRowsTest {

  private static final Map<String, String> FIRST = Map.of("a/n", "1");
  private static final Map<String, String> THIRD = Map.of("a/n", "3");

  private final TestNode node = new TestNode();
  private final TestReplica replica = node.start(1);

  WaitingRowsTest() {
    replica.roomToWait = 10_000;
    replica.put("a", "n", "1").end().put("a", "n", "2").end().put("a", "n", "3").end();
  }

  /** Restarts from all that the database has been given. */
  private TestReplica restart() {
    node.crash(Integer.MAX_VALUE);
    return node.start(1);
  }

  private void assertRestartsAt(long index, Map<String, String> content) {
    TestReplica restarted = restart();
    assertThat(restarted.index).isEqualTo(index);
    assertThat(restarted.machine.durableDigest()).containsExactly((int) index);
    assertThat(restarted.content()).isEqualTo(content);
  }

  @Test
  void waitingRows_areReadButNotDurable() {
    assertThat(replica.content()).isEqualTo(THIRD);
    assertThat(replica.machine.durableIndex()).isEqualTo(1);
    assertThat(replica.waitingBytes).isPositive();

    assertRestartsAt(1, FIRST);
  }

  @Test
  void timer_writesAllBatchesAtOnce() {
    long writes = node.catalog.lastWrite();

    replica.timeOut().timeOut();

    assertThat(node.catalog.lastWrite()).isEqualTo(writes + 1);
    assertThat(replica.machine.durableIndex()).isEqualTo(3);
    assertThat(replica.waitingBytes).isZero();
    assertRestartsAt(3, THIRD);
  }

  @Test
  void batchWithoutRoom_isWrittenWithTheWaitingRows() {
    String large = "v".repeat(10_000);

    replica.put("b", "n", large).end();

    assertThat(replica.waitingBytes).isZero();
    assertRestartsAt(4, Map.of("a/n", "3", "b/n", large));
  }

  @Test
  void batch_reportsOnlyItsOwnBytes() {
    long ofOneBatch = replica.mostHeld;

    replica.put("a", "n", "4");

    assertThat(replica.mostHeld).isEqualTo(ofOneBatch);
  }

  @Test
  void snapshot_makesTheWaitingRowsDurable() {
    var unused = replica.snapshot();

    node.crash(0);

    assertRestartsAt(3, THIRD);
  }

  @Test
  void split_isWrittenAtOnce() {
    TestReplica part = new TestReplica(replica.machine.split(new KeyRange(TestNode.KEYS, 0, 0)));
    assertThat(replica.machine.durableIndex()).isEqualTo(3);

    replica.put("a", "n", "4").end();
    part.close();

    assertRestartsAt(4, Map.of("a/n", "4"));
  }

  @Test
  void close_writesTheWaitingRows() {
    replica.close();

    assertRestartsAt(3, THIRD);
  }

  @Test
  void close_leavesTheWrittenState_whileABatchIsOpen() {
    replica.put("a", "n", "4").timeOut().close();

    assertRestartsAt(1, FIRST);
  }

  @Test
  void refusedEntry_leavesTheWaitingRows() {
    TestNode.Step change = TestReplica.step(state -> state.of("a").put("n", TEXT, "refused"));
    TestNode.Step foreign = TestReplica.step(state -> state.of("foreign"));
    replica.owned = "a"::equals;
    for (long room : new long[] {Long.MAX_VALUE, 0}) {
      replica.room = room;
      assertThatThrownBy(() -> replica.entry(List.of(change, foreign)))
          .isInstanceOf(KeyNotOwnedException.class);
      assertThat(replica.end().content()).isEqualTo(THIRD);
    }

    assertRestartsAt(5, THIRD);
  }

  @Test
  void failedWrite_isReportedAndLeavesTheWrittenState() {
    node.disk.failWriteAfter(0);

    assertThatThrownBy(replica::timeOut).isInstanceOf(StorageFailure.class);
    replica.close();

    assertThat(node.failures).hasSize(1);
    assertRestartsAt(1, FIRST);
  }
}
