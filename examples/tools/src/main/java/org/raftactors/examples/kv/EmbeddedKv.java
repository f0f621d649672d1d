package org.raftactors.examples.kv;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;

/** A node of the service without its HTTP server, for the benchmark. */
public final class EmbeddedKv {

  private static final Duration DEADLINE = Duration.ofMinutes(5);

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
    return client
        .propose(key, new KvCommand.Put(key, ByteString.fromArrayUnsafe(value)), DEADLINE)
        .thenApply(outcome -> outcome.resultOrThrow());
  }

  /** Reads linearizably. An absent key has no bytes. */
  public CompletionStage<ByteBuffer> get(String key) {
    return client
        .read(key, new KvQuery.Get(key), ReadLevel.LINEARIZABLE, DEADLINE)
        .thenApply(
            read ->
                read.resultOrThrow() instanceof KvResult.Found found
                    ? found.value().asByteBuffer()
                    : ByteBuffer.allocate(0));
  }
}
