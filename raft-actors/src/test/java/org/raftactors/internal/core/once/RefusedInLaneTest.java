package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.raftactors.internal.core.once.TestTable.body;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.Outcome.Kind;

/** A session's command that the state machine has refused never counts as applied. */
class RefusedInLaneTest {
  private static final NotOwned REASON = new NotOwned(1, 42);

  private final TestTable log = new TestTable();
  private final ExactlyOnceTable table = new ExactlyOnceTable(1, 1 << 20);
  private final LaneId lane =
      new LaneId(1, apply(table, new ExactlyOnceEntry.Open(60_000)).index());
  private final Numbered request = new Numbered(5, lane, 1, 0, 0, body("foreign"));

  private Outcome apply(ExactlyOnceTable at, ExactlyOnceEntry entry) {
    return at.apply(
        log.append(entry.encode()),
        hosted -> {
          throw new EntryRefused(REASON);
        });
  }

  private static ExactlyOnceTable restored(ExactlyOnceTable table) {
    ExactlyOnceRestore restore = new ExactlyOnceRestore(1, 1 << 20, ResultMemory.UNSHARED);
    table.image().writeTo(restore::section);
    return restore.finish();
  }

  @Test
  void copy_isAnsweredNever_whenTheRecordWasDropped() {
    assertThat(Refusal.of(apply(table, request))).isEqualTo(REASON);

    table.trimResults(0);

    assertThat(apply(table, request).kind()).isEqualTo(Kind.NEVER);
  }

  @Test
  void copy_getsTheRefusalFromTheOwnerOfItsKey_whenThePartitionWasSplit() {
    apply(table, request);

    ExactlyOnceTable child = restored(table.split(2, position -> true));

    assertThat(Refusal.of(apply(child, request))).isEqualTo(REASON);
    assertThat(apply(table, request).kind()).isEqualTo(Kind.NEVER);
    child.trimResults(0);
    assertThat(apply(child, request).kind()).isEqualTo(Kind.NEVER);
  }

  @Test
  void duplicate_getsTheRefusalWithoutBeingApplied() {
    ExactlyOnceEntry once = new ExactlyOnceEntry.Once(5, new Id(1, 1), 7, 60_000, body("foreign"));
    for (ExactlyOnceEntry entry : List.of(request, once)) {
      apply(table, entry);

      for (ExactlyOnceTable at : List.of(restored(table), table)) {
        Outcome again = at.apply(log.append(entry.encode()), hosted -> fail("applied " + hosted));
        assertThat(Refusal.of(again)).isEqualTo(REASON);
      }
    }
  }
}
