package org.raftactors.actor.shared;

import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.actor.machine.ReplicaBlueprint;
import org.raftactors.core.ClockReport;
import org.raftactors.core.RaftCore;

/** The alarms of an actor system. Counted by replicas, read by anyone. */
public final class AlarmCounters implements Extension {

  private static final class Id extends ExtensionId<AlarmCounters> {
    @Override
    public AlarmCounters createExtension(ActorSystem<?> system) {
      return new AlarmCounters();
    }
  }

  private static final Id ID = new Id();

  private final LongAdder stateDifferences = new LongAdder();
  private final ClockAlarms clocks = new ClockAlarms();

  private AlarmCounters() {}

  /**
   * Those of an actor system.
   *
   * @param system the actor system
   * @return always the same
   */
  public static AlarmCounters get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public void stateDiffers() {
    stateDifferences.increment();
  }

  /** A replica has ticked; looks at the clocks if it leads. */
  public void ticked(ReplicaBlueprint<?, ?, ?> replica, RaftCore core, long now) {
    ClockReport report = core.clocks();
    if (report != null) {
      clocks.look(replica::label, report, now);
    }
  }

  /** {@return number of times that a replica found that another state was applied} */
  public long stateDifferences() {
    return stateDifferences.sum();
  }

  /** {@return number of times that a leader reported clocks that differ} */
  public long clockDifferences() {
    return clocks.differences();
  }
}
