package org.raftactors.cluster.nodesim.machine;

import java.util.concurrent.CompletionStage;
import org.raftactors.cluster.Started;

/** An application of another module, such as the journal, that runs on the simulated machines. */
public interface Program {

  /** Starts the node in a process whose actor system runs. That process has no ledger clients. */
  CompletionStage<Started> start(NodeProcess process);
}
