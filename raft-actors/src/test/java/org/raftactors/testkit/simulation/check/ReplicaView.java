package org.raftactors.testkit.simulation.check;

import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.RaftLog;

/** View of a replica for the checks. */
public interface ReplicaView {

  /** {@return its number, from 0} */
  int index();

  /** {@return its name} */
  ReplicaId id();

  /** {@return true if it has a core} */
  boolean isRunning();

  /** {@return the core; only while it runs} */
  RaftCore core();

  /** {@return the core's log, not to be changed; only while it runs} */
  RaftLog log();

  /** {@return contents of its disk} */
  DurableImage durable();
}
