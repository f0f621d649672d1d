package org.raftactors.cluster.nodesim.archive;

import java.time.Duration;
import java.util.List;
import org.raftactors.cluster.nodesim.archive.FaultyStore.Trouble;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The faults of the {@link FaultyStore} of a site. A quarter of them hit only one machine. */
public enum StoreFault implements Action {
  /** All calls are refused. */
  DEAD_STORE,
  /** Some calls fail, before or after their effect. */
  FLAKY_STORE,
  /** Some uploads are cut short without an error. */
  TEARING_STORE,
  SLOW_STORE,
  /** No call returns until the fault ends. */
  HANGING_STORE,
  /** A base or one of the latest segments disappears. */
  LOST_OBJECT;

  private static final int LATEST = 8;

  @Override
  public boolean perform(Occasion on) {
    FaultyStore store = on.site().part(FaultyStore.class);
    if (this == LOST_OBJECT) {
      return lose(on, store);
    }
    Machine only = on.random().nextInt(4) == 0 ? on.target() : null;
    Trouble trouble =
        switch (this) {
          case DEAD_STORE -> new Trouble(only, 1, 0, Duration.ZERO);
          case FLAKY_STORE ->
              new Trouble(only, on.random().nextDouble(0.05, 0.3), 0, Duration.ZERO);
          case TEARING_STORE -> new Trouble(only, 0, 0.4, Duration.ZERO);
          case SLOW_STORE ->
              new Trouble(only, 0, 0, Duration.ofMillis(on.random().nextInt(100, 3_000)));
          default -> new Trouble(only, 0, 0, Duration.ofDays(1));
        };
    String what = this + " for " + (only == null ? "all machines" : only);
    on.say(what);
    store.add(trouble);
    on.endsWith("end of " + what, () -> store.remove(trouble));
    return true;
  }

  private static boolean lose(Occasion on, FaultyStore store) {
    List<String> bases = store.intact().named(".base.");
    List<String> segments = store.intact().named(".segment.");
    List<String> among =
        bases.isEmpty() || on.random().nextBoolean()
            ? segments.subList(Math.max(0, segments.size() - LATEST), segments.size())
            : bases;
    if (among.isEmpty()) {
      return false;
    }
    String object = on.oneOf(among);
    on.say("the store loses " + object);
    store.lose(object);
    return true;
  }
}
