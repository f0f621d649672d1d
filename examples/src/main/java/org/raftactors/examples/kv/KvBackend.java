package org.raftactors.examples.kv;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RequestId;

/** The node behind the routes. Its stages fail as those of the library's client do. */
interface KvBackend {

  /** Proposes a command to the partition of its key, wherever that one's leader is. */
  CompletionStage<ProposalResult<KvResult>> propose(KvCommand command);

  /** Proposes a command, unless its id is known for its key: then the first result comes again. */
  CompletionStage<ProposalResult<KvResult>> propose(KvCommand command, RequestId id);

  /** Reads a key at the demanded level. */
  CompletionStage<ReadResult<KvResult>> read(String key, ReadLevel level);

  /** Summarizes the replica of a partition on this node, as it is. */
  CompletionStage<ReadResult<KvResult>> digest(PartitionId partition);

  /** The partitions of the store. */
  List<PartitionId> partitionIds();

  /** Routes for operators that every node has. They do not check their callers. */
  Route adminRoutes();
}
