package org.raftactors.internal.actor.shared;

import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.PartitionId;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.core.ClockReport;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.Monitor;

/** The alarms of an actor system. Counted by replicas, read by anyone. */
public final class AlarmCounters implements Extension {

  private static final class Id extends ExtensionId<AlarmCounters> {
    @Override
    public AlarmCounters createExtension(ActorSystem<?> system) {
      return new AlarmCounters(system);
    }
  }

  private record LogTime(PartitionId partition) {}

  private static final Id ID = new Id();

  private final LongAdder stateDifferences = new LongAdder();
  private final ClockAlarms clocks = new ClockAlarms();
  private final LastingProblems problems;
  private final Monitor monitor;

  private AlarmCounters(ActorSystem<?> system) {
    this.problems = LastingProblems.get(system);
    this.monitor = Monitor.get(system);
  }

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
    ClockReport report = core.clock().report();
    if (report != null) {
      clocks.look(replica::label, report, now);
    }
    PartitionId id = replica.spec().partition();
    if (report != null && report.logAheadMillis() >= LogTimeWatch.LIMIT_MILLIS) {
      ReplicaClock clock = replica.environment().clock();
      problems.watch(
          new LogTime(id),
          new LogTimeWatch(id, report, clock.nanos(), clock, () -> monitor.leads(id))::problems);
    } else {
      problems.end(new LogTime(id));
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
