package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;

class WebAdmissionTest {

  private final WebAdmission admission = new WebAdmission(4);

  @Test
  void excess_waitsInOrder_unlessItsCallerHasGone() {
    var turns = enter(1, 7);
    turns.get(4).complete(false);
    admission.leave(writesOf(1));
    assertThat(turns.get(5)).isCompletedWithValue(true);
    assertThat(turns.get(6)).isNotDone();

    turns.get(6).complete(false);
    admission.leave(writesOf(1));
    assertThat(admitted(enter(1, 2))).isOne();
  }

  @Test
  void partitionWithoutAnswers_leavesTheOthersTheirShare() {
    var stuck = enter(1, 2 * WebAdmission.MOST_WAITING);
    assertThat(admitted(stuck)).isEqualTo(4);
    assertThat(stuck).filteredOn(turn -> !turn.isDone()).hasSize(WebAdmission.MOST_WAITING);

    var healthy = enter(2, 100);
    assertThat(admitted(healthy)).isEqualTo(2);
    assertThat(healthy.get(99)).isNotDone();
    for (int partition = 3; partition < 13; partition++) {
      assertThat(enter(partition, 1).get(0)).isCompletedWithValue(true);
    }
  }

  @Test
  void partitionWithoutRequests_hasNoShare() {
    var unused = enter(1, 1);
    admission.leave(writesOf(1));

    assertThat(admitted(enter(2, 100))).isEqualTo(4);
  }

  private List<CompletableFuture<Boolean>> enter(int partition, int requests) {
    return Stream.generate(() -> admission.enter(writesOf(partition))).limit(requests).toList();
  }

  private static WebAdmission.Traffic writesOf(int partition) {
    return new WebAdmission.Traffic(new PartitionId(partition), false);
  }

  private static long admitted(List<CompletableFuture<Boolean>> turns) {
    return turns.stream().filter(turn -> turn.getNow(false)).count();
  }
}
