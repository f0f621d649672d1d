package org.raftactors.examples.kv;

import static org.apache.pekko.http.javadsl.server.Directives.reject;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.cluster.RequestId;

/**
 * One replica without replication; answers what a test sets, or else what the state machine says.
 */
final class FakeBackend implements KvBackend {

  final KvStateMachine machine = new KvStateMachine();
  final List<RequestId> ids = new CopyOnWriteArrayList<>();
  final List<ReadLevel> levels = new ArrayList<>();
  volatile @Nullable CompletionStage<ProposalResult<KvResult>> nextProposal;
  volatile @Nullable CompletionStage<ReadResult<KvResult>> nextRead;
  volatile CompletableFuture<KvCommand> asked = new CompletableFuture<>();
  volatile Route adminRoutes = reject();
  private long index;

  @Override
  public synchronized CompletionStage<ProposalResult<KvResult>> propose(KvCommand command) {
    asked.complete(command);
    CompletionStage<ProposalResult<KvResult>> set = nextProposal;
    if (set != null) {
      return set;
    }
    KvResult result = machine.apply(new FixedContext(++index, 5), command);
    return CompletableFuture.completedFuture(new ProposalResult.Committed<>(result, token()));
  }

  @Override
  public CompletionStage<ProposalResult<KvResult>> propose(KvCommand command, RequestId id) {
    ids.add(id);
    return propose(command);
  }

  @Override
  public synchronized CompletionStage<ReadResult<KvResult>> read(String key, ReadLevel level) {
    levels.add(level);
    CompletionStage<ReadResult<KvResult>> set = nextRead;
    return set != null ? set : query(new KvQuery.Get(key));
  }

  @Override
  public synchronized CompletionStage<ReadResult<KvResult>> digest(PartitionId partition) {
    return query(new KvQuery.Digest());
  }

  private CompletionStage<ReadResult<KvResult>> query(KvQuery query) {
    return CompletableFuture.completedFuture(
        new ReadResult.Answered<>(machine.query(query), token()));
  }

  private Token token() {
    return new Token(new PartitionId(1), 1, 5, index);
  }

  @Override
  public List<PartitionId> partitionIds() {
    return List.of(new PartitionId(1));
  }

  @Override
  public Route adminRoutes() {
    return adminRoutes;
  }

  static KvLimits limits() {
    return new KvLimits(
        20, 100, Duration.ofSeconds(10), Duration.ofSeconds(10), Duration.ofSeconds(10));
  }
}
