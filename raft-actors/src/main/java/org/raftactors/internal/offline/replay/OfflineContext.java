package org.raftactors.internal.offline.replay;

import org.raftactors.KeySpace;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;

/** The context of a replica that does not run. */
public record OfflineContext(ReplicaSpec spec, KeySpace keySpace) implements ReplicaContext {

  @Override
  public void restart(Throwable cause) {}
}
