package org.raftactors.internal.commands.calls.attempts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.commands.calls.attempts.Charges.CHARGE;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;

/** The brake on partitions whose keys refuse outcomes. */
class RefusedOutcomesTest {

  private final Charges node = new Charges();
  private final VirtualCalls time = node.time;
  private final FakePartition partition = node.partition(1).lead();

  @Test
  void healthyKeys_releaseTheBrake() {
    node.provider = key -> time.answerIn(50, key);
    partition.refuses = key -> key.startsWith("deleted");
    partition.calls(CHARGE, "deleted", 300);
    time.pass(60);

    partition.calls(CHARGE, "healthy", 500);
    time.pass(4);

    assertThat(partition.pending()).isZero();
  }

  @Test
  void badDeployment_getsOneAttemptASecondOnANode_forAllItsPartitions() {
    node.provider = key -> time.answerIn(50, key);
    List<FakePartition> all =
        List.of(partition, node.partition(2).lead(), node.partition(3).lead());
    for (int i = 0; i < all.size(); i++) {
      all.get(i).refuses = key -> true;
      all.get(i).calls(CHARGE, "p" + i, 1_000);
    }
    time.pass(20);
    node.tries.clear();
    time.pass(300);

    assertThat(node.tries).hasSizeBetween(299, 301);
    assertThat(List.of("p0", "p1", "p2")).allMatch(each -> node.triesOf(each) > 50);
    assertThat(node.waiting().cause()).isEqualTo(Cause.OUTCOMES_WAIT);
  }

  @Test
  void acceptedOutcome_paysForOnlyOneRefusal() {
    node.provider = key -> time.answerIn(50, key);
    partition.refuses = key -> partition.outcomes.size() % 4 != 0;
    partition.calls(CHARGE, "k", 5_000);
    time.pass(20);
    node.tries.clear();
    time.pass(100);

    assertThat(node.tries).hasSizeBetween(100, 210);
  }
}
