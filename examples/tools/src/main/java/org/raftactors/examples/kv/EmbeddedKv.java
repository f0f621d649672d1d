package org.raftactors.examples.kv;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;

/** A node of the service without its HTTP server, for the benchmark. */
public final class EmbeddedKv {

  private static final Duration DEADLINE = Duration.ofMinutes(5);
  private static final int RETRIES = 1_200;
  private static final long PAUSE_MILLIS = 100;

  private final RaftClient<KvCommand, KvQuery, KvResult> client;

  /** Starts the node of an actor system, and blocks until it has started. */
  public EmbeddedKv(ActorSystem<?> system) {
    var application = KvMachines.application(system);
    RaftNode node = RaftNode.get(system);
    node.start(application).toCompletableFuture().join();
    client = node.client(application);
  }

  /** Writes as a PUT does. The stage fails unless the write is committed. */
  public CompletionStage<?> put(String key, byte[] value) {
    KvCommand put = new KvCommand.Put(key, ByteString.fromArrayUnsafe(value));
    return retried(() -> client.propose(key, put, DEADLINE), RETRIES)
        .thenApply(outcome -> outcome.resultOrThrow());
  }

  /** Reads linearizably. An absent key has no bytes. */
  public CompletionStage<ByteBuffer> get(String key) {
    KvQuery get = new KvQuery.Get(key);
    return retried(() -> client.read(key, get, ReadLevel.LINEARIZABLE, DEADLINE), RETRIES)
        .thenApply(
            read ->
                read.resultOrThrow() instanceof KvResult.Found found
                    ? found.value().asByteBuffer()
                    : ByteBuffer.allocate(0));
  }

  /** An overloaded partition rejects requests. They are sent again, as after a 503. */
  private static <T> CompletionStage<T> retried(Supplier<CompletionStage<T>> request, int left) {
    return request
        .get()
        .thenCompose(
            outcome -> {
              boolean isRejected =
                  outcome instanceof ProposalResult.Rejected
                      || outcome instanceof ReadResult.Rejected;
              if (!isRejected || left == 0) {
                return CompletableFuture.completedStage(outcome);
              }
              return new CompletableFuture<Boolean>()
                  .completeOnTimeout(true, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                  .thenCompose(due -> retried(request, left - 1));
            });
  }
}
