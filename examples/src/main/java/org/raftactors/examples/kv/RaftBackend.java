package org.raftactors.examples.kv;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.WrongGeneration;
import org.raftactors.admin.internal.http.UnguardedRoutes;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;

/** A real node behind the routes. */
final class RaftBackend implements KvBackend {

  /** Longest wait for a digest from the replica on this node. */
  private static final Duration LOCAL = Duration.ofSeconds(10);

  /** Takes a replica as it is. */
  private static final ReadLevel HOWEVER_OLD = ReadLevel.stale(Duration.ofDays(36_500));

  private final ActorSystem<?> system;
  private final RaftNode node;
  private final RaftClient<KvCommand, KvQuery, KvResult> client;
  private final Duration deadline;

  RaftBackend(
      ActorSystem<?> system,
      RaftNode node,
      RaftClient<KvCommand, KvQuery, KvResult> client,
      Duration deadline) {
    this.system = system;
    this.node = node;
    this.client = client;
    this.deadline = deadline;
  }

  @Override
  public CompletionStage<ProposalResult<KvResult>> propose(KvCommand command) {
    return client.propose(command.key(), command, deadline);
  }

  @Override
  public CompletionStage<ProposalResult<KvResult>> propose(KvCommand command, RequestId id) {
    return client.proposeOnce(command.key(), command, id, deadline);
  }

  @Override
  public CompletionStage<ReadResult<KvResult>> read(String key, ReadLevel level) {
    return client.read(key, new KvQuery.Get(key), level, deadline);
  }

  /** Not by the client, which would ask another replica if this one does not answer. */
  @Override
  public CompletionStage<ReadResult<KvResult>> digest(PartitionId partition) {
    return node.partition(partition)
        .map(replica -> digest(replica, 1))
        .orElseGet(() -> rejected(RejectCause.RESTORING));
  }

  /** Goes by the replica's own generation, which its refusal names. */
  @SuppressWarnings("unchecked") // a fenced read has these two kinds of answer
  private CompletionStage<ReadResult<KvResult>> digest(
      ActorRef<RaftPartition.Command> replica, long generation) {
    return AskPattern.<RaftPartition.Command, Object>ask(
            replica,
            replyTo ->
                Read.of(KvCodecs.ALL.query(), new KvQuery.Digest(), HOWEVER_OLD, replyTo)
                    .fenced(generation, replyTo),
            LOCAL,
            system.scheduler())
        .thenCompose(
            answer -> {
              if (answer instanceof WrongGeneration wrong) {
                return wrong.generation() > generation
                    ? digest(replica, wrong.generation())
                    : rejected(RejectCause.RESHAPING);
              }
              return CompletableFuture.completedStage((ReadResult<KvResult>) answer);
            });
  }

  private static CompletionStage<ReadResult<KvResult>> rejected(RejectCause cause) {
    return CompletableFuture.completedStage(ReadResult.Rejected.of(cause, Duration.ZERO));
  }

  @Override
  public List<PartitionId> partitionIds() {
    return node.cluster().partitions().ids();
  }

  @Override
  public Route adminRoutes() {
    return UnguardedRoutes.of(system).orElse(UnguardedRoutes.metrics(system));
  }
}
