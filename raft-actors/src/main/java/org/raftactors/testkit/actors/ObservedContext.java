package org.raftactors.testkit.actors;

import org.raftactors.KeySpace;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.ResultStore;

/** The context of a replica, which tells when the storage offers to keep results. */
record ObservedContext(ReplicaContext real, Runnable keepsResults) implements ReplicaContext {

  @Override
  public ReplicaSpec spec() {
    return real.spec();
  }

  @Override
  public KeySpace keySpace() {
    return real.keySpace();
  }

  @Override
  public void restart(Throwable cause) {
    real.restart(cause);
  }

  @Override
  public void keepResultsIn(ResultStore results) {
    keepsResults.run();
    real.keepResultsIn(results);
  }
}
