package org.raftactors.internal.actor.machine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.raftactors.KeyRange;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.Ledger;

class MachineTraitsTest {

  private static class Declared extends Ledger {
    @Override
    public boolean isDivisible() {
      return true;
    }
  }

  private static class Splitting extends Declared {
    @Override
    public Ledger split(KeyRange moving) {
      return new Splitting();
    }
  }

  private static final class Merging extends Declared {
    @Override
    public void merge(StateMachine<String, String, String> other) {}
  }

  private static final class Complete extends Splitting {
    @Override
    public void merge(StateMachine<String, String, String> other) {}
  }

  @Test
  void machine_isNotDivisible_withoutSplitOrMerge() {
    assertThat(MachineTraits.of(new Declared()).divisible()).isFalse();
    assertThat(MachineTraits.of(new Splitting()).divisible()).isFalse();
    assertThat(MachineTraits.of(new Merging()).divisible()).isFalse();
    assertThat(MachineTraits.of(new Complete()).divisible()).isTrue();
  }
}
