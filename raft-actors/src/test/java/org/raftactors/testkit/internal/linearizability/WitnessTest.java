package org.raftactors.testkit.internal.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.testkit.linearizability.Operation;
import org.raftactors.testkit.linearizability.SequentialModel;

/**
 * A register whose input is what is written, null for a read, and whose output is what was read.
 */
class WitnessTest {

  private static final SequentialModel<Integer, Integer, Integer> REGISTER =
      new SequentialModel<>() {
        @Override
        public Object partition(Integer input) {
          return "the register";
        }

        @Override
        public Integer initial() {
          return 0;
        }

        @Override
        public @Nullable Integer step(Integer state, Integer input, @Nullable Integer output) {
          return input > 0 ? input : state.equals(output) ? state : null;
        }
      };

  private static final int READ = 0;

  private static Operation<Integer, Integer> operation(
      long invoked, long completed, int input, int output) {
    return new Operation<>(1, invoked, completed, input, output);
  }

  private static boolean explains(List<Operation<Integer, Integer>> order) {
    return Witness.explains(REGISTER, order);
  }

  @Test
  void validOrder_explainsTheHistory() {
    assertThat(explains(List.of())).isTrue();
    assertThat(
            explains(
                List.of(
                    operation(5, 9, 1, 1),
                    operation(1, 6, READ, 1), // overlaps, and sees it
                    Operation.unknown(2, 2, 7),
                    operation(10, 11, READ, 7))))
        .isTrue();
  }

  @Test
  void orderAgainstRealTime_doesNotExplainTheHistory() {
    Operation<Integer, Integer> write = operation(5, 9, 1, 1);
    assertThat(explains(List.of(write, operation(1, 4, READ, 1)))).isFalse();
    assertThat(explains(List.of(write, operation(1, 5, READ, 1)))).isTrue();
    assertThat(explains(List.of(operation(1, 4, READ, 0), write))).isTrue();
  }

  @Test
  void orderAgainstTheModel_doesNotExplainTheHistory() {
    assertThat(explains(List.of(operation(1, 2, 1, 1), operation(3, 4, READ, 0)))).isFalse();
    assertThat(explains(List.of(operation(1, 2, READ, 3)))).isFalse();
  }
}
