package org.raftactors.internal.actor.shared;

import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Counters of events that must never happen, since the start of the actor system. Alert on any
 * value but zero; the log tells what happened.
 *
 * @param stateDifferences number of times that a replica of this actor system found that a replica,
 *     itself or another, has applied something else than others at the same index, or has reported
 *     other writes
 * @param clockDifferences number of times that a leader here reported that the wall clock of a
 *     replica is far from those of the others, or the time of a log from all of them: once an hour
 *     for as long as that lasts
 */
public record Alarms(long stateDifferences, long clockDifferences) {

  /**
   * The alarms of an actor system.
   *
   * @param system the actor system
   * @return at this moment
   */
  public static Alarms of(ActorSystem<?> system) {
    AlarmCounters counters = AlarmCounters.get(system);
    return new Alarms(counters.stateDifferences(), counters.clockDifferences());
  }
}
