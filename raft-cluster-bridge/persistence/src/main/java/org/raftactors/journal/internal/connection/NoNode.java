package org.raftactors.journal.internal.connection;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;

/** Fails each call with the reason why this process has no node. */
record NoNode(String reason) implements JournalCluster {
  @Override
  public CompletionStage<ProposalResult<Answer>> propose(Command command, Duration within) {
    return failure();
  }

  @Override
  public CompletionStage<ReadResult<Answer>> read(Query query, ReadLevel level, Duration within) {
    return failure();
  }

  @Override
  public List<Owner> owners() {
    return List.of();
  }

  private <T> CompletionStage<T> failure() {
    return CompletableFuture.failedStage(new JournalException(reason, null));
  }
}
