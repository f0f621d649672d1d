package org.raftactors.journal.internal.streams;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.journal.internal.connection.JournalCluster;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.reading.ModelPartitions;

/** Four partitions in memory, which answer at once or reject everything. */
public final class FakeCluster implements JournalCluster {

  private final ModelPartitions partitions = new ModelPartitions(4);
  private @Nullable RejectCause rejection;
  private int rejected;
  private boolean isHeld;
  private int looksAtTheHold;
  private long eventsRead;

  synchronized void change(Consumer<ModelPartitions> change) {
    change.accept(partitions);
  }

  synchronized void rejectWith(@Nullable RejectCause cause) {
    rejection = cause;
  }

  synchronized void hold(boolean on) {
    isHeld = on;
  }

  synchronized int looksAtTheHold() {
    return looksAtTheHold;
  }

  @Override
  public synchronized boolean isHeld() {
    looksAtTheHold++;
    return isHeld;
  }

  synchronized int rejected() {
    return rejected;
  }

  synchronized long eventsRead() {
    return eventsRead;
  }

  @Override
  public synchronized CompletionStage<ProposalResult<Answer>> propose(
      Command command, Duration within) {
    if (rejection != null) {
      return completedStage(ProposalResult.Rejected.of(rejection, Duration.ZERO));
    }
    partitions.pass(1);
    return completedStage(partitions.propose(command, partitions.newestMap()));
  }

  @Override
  public synchronized CompletionStage<ReadResult<Answer>> read(
      Query query, ReadLevel level, Duration within) {
    if (rejection != null) {
      rejected++;
      return completedStage(ReadResult.Rejected.of(rejection, Duration.ZERO));
    }
    ReadResult<Answer> result = partitions.read(query, level, partitions.newestMap(), 0);
    if (result.resultOrThrow() instanceof Answer.Page page) {
      eventsRead += page.changes().size();
    }
    return completedStage(result);
  }

  @Override
  public synchronized List<Owner> owners() {
    return partitions.map(partitions.newestMap());
  }
}
