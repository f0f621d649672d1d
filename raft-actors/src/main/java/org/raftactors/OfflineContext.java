package org.raftactors;

/** The context of a replica that does not run. */
record OfflineContext(ReplicaSpec spec, KeySpace keySpace) implements ReplicaContext {

  @Override
  public void restart(Throwable cause) {}
}
