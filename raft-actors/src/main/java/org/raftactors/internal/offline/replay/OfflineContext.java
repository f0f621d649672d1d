package org.raftactors.internal.offline.replay;

import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.support.util.KeySpace;

/** The context of a replica that does not run. */
public record OfflineContext(ReplicaSpec spec, KeySpace keySpace) implements ReplicaContext {

  @Override
  public void restart(Throwable cause) {}
}
