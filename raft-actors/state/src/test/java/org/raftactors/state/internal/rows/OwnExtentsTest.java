package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.invariant.InvariantViolation;

/** The replica has given the upper positions of space 7 to the child of a split. */
class OwnExtentsTest {

  private static final byte[] VALUE = {1};

  private final TestNode node = new TestNode();
  private final Spaces spaces = Spaces.of(7).with(100, -1, Spaces.of(9));
  private final ReplicaRecord record = new ReplicaRecord(1, 1, 0, ReplicaRecord.NO_DIGEST, spaces);
  private final StoredState stored = new StoredState(node.catalog, "c|1|1", record, 1, null);

  private static byte[] row(long space, long position) {
    return Layout.prefix(space, position, Text.encode("key"));
  }

  @Test
  void rowsOfAnotherReplica_areNeitherWrittenNorDeleted() {
    for (byte[] foreign : List.of(row(8, 5), row(7, 100), row(Section.WAITING.of(9), 99))) {
      assertRefused(rows -> rows.put(foreign, VALUE));
      assertRefused(rows -> rows.delete(foreign));
      assertRefused(rows -> rows.deleteRange(foreign, Layout.afterKey(foreign)));
    }
  }

  @Test
  void rangeBetweenOwnRows_isRefused_ifOtherReplicasLieBetweenThem() {
    assertRefused(rows -> rows.deleteRange(row(7, 5), row(Section.SENT.of(7), 5)));
    assertRefused(rows -> rows.deleteRange(row(7, 99), row(9, 100)));
  }

  @Test
  void extentThatReachesIntoTheChild_isNotDropped() {
    node.catalog.write(write -> write.put(row(7, 100), VALUE));
    List<Extent> tooLong = List.of(new Extent(7, 0, 100));
    ReplicaRecord next = new ReplicaRecord(1, 2, 0, ReplicaRecord.NO_DIGEST, Spaces.of(10));

    assertThatThrownBy(() -> stored.advance(next, new Overlay(), tooLong))
        .isInstanceOf(InvariantViolation.class);
    assertThatThrownBy(() -> stored.end(tooLong)).isInstanceOf(InvariantViolation.class);
    assertThat(node.rows()).isOne();
  }

  private void assertRefused(Consumer<Overlay> change) {
    Overlay rows = new Overlay();
    rows.put(row(7, 0), VALUE);
    change.accept(rows);

    assertThatThrownBy(() -> stored.spill(rows)).isInstanceOf(InvariantViolation.class);
    assertThatThrownBy(() -> stored.advance(record, rows, List.of()))
        .isInstanceOf(InvariantViolation.class);
    assertThat(node.disk.entries()).isEmpty();
  }
}
