package org.raftactors.journal.internal.connection;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;

/** The journal's partitions as one process reaches them, whatever its mode. Thread-safe. */
public interface JournalCluster {

  /** A partition in one generation, and the slices that it owns, which nobody may change. */
  record Owner(PartitionId partition, long generation, BitSet slices) {}

  /** Proposes a command under the key of its slice, as {@code RaftClient} does. */
  CompletionStage<ProposalResult<Answer>> propose(Command command, Duration within);

  /** Reads under the key of the query's slice, as {@code RaftClient} does. */
  CompletionStage<ReadResult<Answer>> read(Query query, ReadLevel level, Duration within);

  /**
   * Lists the partitions that own slices, as this process knows them. The list may lag, but covers
   * each slice once. It is empty until the process has reached the cluster. It is the same object
   * until the partitions change, and the call is cheap.
   */
  List<Owner> owners();

  /** Gives the partition of a persistence id, if this process knows the partitions. */
  default Optional<PartitionId> partitionOf(String id) {
    int slice = Slices.of(id);
    return owners().stream()
        .filter(owner -> owner.slices().get(slice))
        .findFirst()
        .map(Owner::partition);
  }

  /** Tells, once a poll is answered, whether to ask the partitions for undone offsets. */
  default boolean knowsRestores() {
    return false;
  }

  /** Tells, once {@link #owners} lists any, whether a restore or a recovery holds the cluster. */
  default boolean isHeld() {
    return false;
  }
}
