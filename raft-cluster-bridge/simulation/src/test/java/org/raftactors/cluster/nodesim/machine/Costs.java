package org.raftactors.cluster.nodesim.machine;

import java.time.Duration;
import java.util.Map;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.testkit.internal.actors.SlicedTask;

/**
 * The virtual time that the application's commands and queries take on one machine. The thread of
 * the state machine is busy for that time, while the rest of the process goes on. The codecs and
 * the replay of recorded outcomes cost nothing.
 */
public final class Costs {
  /** Only a machine with these settings can have costs, because a thread must wait for them. */
  public static final Map<String, Object> SETTINGS =
      Map.of(
          Application.SETTING,
          true,
          "raft-actors.partition.state-machine-dispatcher",
          "pekko.actor.default-blocking-io-dispatcher");

  private final Machine machine;
  private Duration ofCommand = Duration.ZERO;
  private Duration ofQuery = Duration.ZERO;
  private long queries;

  Costs(Machine machine) {
    this.machine = machine;
  }

  /** Sets the costs for the running process and all later processes. */
  public void set(Duration command, Duration query) {
    ofCommand = command;
    ofQuery = query;
  }

  /** Returns the number of queries that this machine has begun. */
  public long queries() {
    return queries;
  }

  /** A state machine calls this in each {@code apply}. */
  public void runCommand() {
    spend(ofCommand);
  }

  /** A state machine calls this in each {@code query}. */
  public void runQuery() {
    queries++;
    spend(ofQuery);
  }

  /** Judges also call state machines, and their thread must not wait. */
  private void spend(Duration time) {
    if (time.isPositive() && SlicedTask.current() != null) {
      SimulatedProcess process = machine.process().process();
      process.join(process.timer(time.toNanos()));
    }
  }
}
