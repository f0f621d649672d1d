package org.raftactors.core.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.raftactors.core.hosted.TestTable.body;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.core.hosted.HostedEntry.Numbered;
import org.raftactors.core.hosted.Outcome.Kind;

/** A session's command that the state machine has refused never counts as applied. */
class RefusedInLaneTest {
  private static final NotOwned REASON = new NotOwned(1, 42);

  private final TestTable log = new TestTable();
  private final HostedTable table = new HostedTable(1, 1 << 20);
  private final LaneId lane = new LaneId(1, apply(table, new HostedEntry.Open(60_000)).index());
  private final Numbered request = new Numbered(5, lane, 1, 0, 0, body("foreign"));

  private Outcome apply(HostedTable at, HostedEntry entry) {
    return at.apply(
        log.append(entry.encode()),
        hosted -> {
          throw new EntryRefused(REASON);
        });
  }

  private static HostedTable restored(HostedTable table) {
    HostedRestore restore = new HostedRestore(1, 1 << 20, ResultMemory.UNSHARED);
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

    HostedTable child = restored(table.split(2, position -> true));

    assertThat(Refusal.of(apply(child, request))).isEqualTo(REASON);
    assertThat(apply(table, request).kind()).isEqualTo(Kind.NEVER);
    child.trimResults(0);
    assertThat(apply(child, request).kind()).isEqualTo(Kind.NEVER);
  }

  @Test
  void refusal_needsTheLevelOfTheThirdRelease() {
    assertThat(restored(table).needsThirdRelease()).isFalse();
    assertThat(table.needsThirdRelease()).isFalse();

    apply(table, request);

    assertThat(table.needsThirdRelease()).isTrue();
    assertThat(restored(table).needsThirdRelease()).isTrue();
  }

  @Test
  void duplicate_getsTheRefusalWithoutBeingApplied() {
    HostedEntry once = new HostedEntry.Once(5, new Id(1, 1), 7, 60_000, body("foreign"));
    for (HostedEntry entry : List.of(request, once)) {
      apply(table, entry);

      for (HostedTable at : List.of(restored(table), table)) {
        Outcome again = at.apply(log.append(entry.encode()), hosted -> fail("applied " + hosted));
        assertThat(Refusal.of(again)).isEqualTo(REASON);
      }
    }
  }
}
