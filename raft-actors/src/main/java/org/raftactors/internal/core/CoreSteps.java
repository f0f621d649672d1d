package org.raftactors.internal.core;

import org.raftactors.internal.core.sleep.WakeCause;

/**
 * Runs each input of a {@link RaftCore} as one step, and checks the invariants after it. Belongs to
 * that core, and nothing of it is durable.
 */
final class CoreSteps {

  private final ReplicaState state;
  private final Replica replica;
  private final RaftStateChecker checker;
  private boolean stopped;

  CoreSteps(ReplicaState state, Replica replica) {
    this.state = state;
    this.replica = replica;
    this.checker = new RaftStateChecker(state, replica.applying, replica.installation);
  }

  boolean isStopped() {
    return stopped;
  }

  /** Lets no further step run. */
  void stop() {
    stopped = true;
  }

  /** Runs the step of a client's request, which wakes the replica first. */
  void request(long now, Runnable body) {
    state.beginStep(now);
    replica.sleep.wake(WakeCause.REQUEST);
    run(now, body);
  }

  void run(long now, Runnable body) {
    if (stopped) {
      return;
    }
    state.beginStep(now);
    body.run();
    replica.sleep.stepEnded();
    checker.check();
    Replication replication = replica.replication();
    if (replication != null) {
      replication.checkInvariants();
    }
  }
}
