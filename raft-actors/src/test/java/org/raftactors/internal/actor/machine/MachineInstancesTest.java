package org.raftactors.internal.actor.machine;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replicas may share a state machine only if it cannot hold any state. */
class MachineInstancesTest {
  private final MachineInstances instances = new MachineInstances();

  private interface Echo extends StateMachine<String, String, String> {
    @Override
    default String apply(ApplyContext context, String command) {
      return command;
    }

    @Override
    default String query(String query) {
      return query;
    }

    @Override
    default SnapshotView snapshot() {
      return out -> {};
    }

    @Override
    default void restore(SnapshotReader in) {}
  }

  /** Has the fields of an object of Kotlin or Scala. */
  private static final class Logging implements Echo {
    static final Logging INSTANCE = new Logging();
    static final Logger LOG = LoggerFactory.getLogger(Logging.class);

    @Override
    public String query(String query) {
      LOG.trace("{}", query);
      return query;
    }
  }

  private enum Constant implements Echo {
    INSTANCE
  }

  private record Limits(int length, Duration age) {}

  private record Configured(String name, Limits limits) implements Echo {}

  private record WithList(List<String> seen) implements Echo {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record WithArray(long[] counts) implements Echo {}

  private record Delegating(Counting inner) implements Echo {}

  private static class Counting implements Echo {
    private long count;

    @Override
    public String apply(ApplyContext context, String command) {
      return command + ++count;
    }
  }

  private static final class Inheriting extends Counting {}

  private void openTwice(Echo machine) {
    instances.opened(machine, "p1/r1");
    instances.opened(machine, "p2/r1");
  }

  @Test
  void instanceWithOnlyConstantsAndLoggers_isShared() {
    Configured configured = new Configured("audit", new Limits(8, Duration.ZERO));
    for (Echo machine : List.of(Logging.INSTANCE, Constant.INSTANCE, configured)) {
      assertThatCode(() -> openTwice(machine)).as("%s", machine).doesNotThrowAnyException();
    }
  }

  @Test
  void closedInstance_isRefused_unlessItCannotHoldState() {
    Counting used = new Counting();
    for (Echo machine : List.of(used, Constant.INSTANCE)) {
      instances.opened(machine, "p1/r1");
      instances.closed(machine);
    }

    assertThatThrownBy(() -> instances.opened(used, "p1/r1"))
        .hasMessageContainingAll("used and closed", "a new state machine for each call");
    assertThatCode(() -> instances.opened(Constant.INSTANCE, "p1/r1")).doesNotThrowAnyException();
  }

  @Test
  void instanceThatCanHoldState_isRefused() {
    for (Echo machine :
        List.of(
            new Counting(),
            new Inheriting(),
            new WithList(new ArrayList<>()),
            new WithArray(new long[1]),
            new Delegating(new Counting()))) {
      assertThatThrownBy(() -> openTwice(machine), "%s", machine)
          .hasMessageContaining("a new state machine for each call");
    }
  }
}
