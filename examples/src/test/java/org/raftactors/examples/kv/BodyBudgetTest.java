package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BodyBudgetTest {

  private final BodyBudget budget = new BodyBudget(100_000, BodyBudget.SMALL_BYTES);
  private final BodyBudget.Share one = budget.newShare();
  private final BodyBudget.Share other = budget.newShare();

  @Test
  void largeBodies_shareTheBudget() {
    one.hold(30_000);
    one.hold(60_000);
    other.hold(20_000);
    assertThat(other.hasRoomFor(40_000)).isTrue();
    assertThat(other.hasRoomFor(40_001)).isFalse();
    one.hold(0);
    assertThat(other.hasRoomFor(40_001)).isTrue();
  }

  @Test
  void body_passes_ifItIsSmallOrTheOnlyLargeOne() {
    other.hold(BodyBudget.SMALL_BYTES);
    assertThat(one.hasRoomFor(200_000)).isTrue();
    one.hold(200_000);
    assertThat(other.hasRoomFor(BodyBudget.SMALL_BYTES)).isTrue();
  }
}
