package org.raftactors.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.projection.Target;

/** Connects a runner, which knows only bytes and offsets, to the application's types. */
record ProjectionTarget<C, Q, R, T>(
    String name,
    RaftClient<C, Q, R> client,
    OffsetStore<T> store,
    RaftProjection.Handler<T, C> handler,
    Target.@Nullable Rebuilder rebuild)
    implements Target {

  private static final Duration READ_DEADLINE = Duration.ofSeconds(10);

  ProjectionTarget<C, Q, R, T> with(Q query, RaftProjection.Rebuild<T, R> steps) {
    Rebuilder rebuilder =
        new Rebuilder() {
          @Override
          public Commit clear() {
            return commitOf(steps::clear);
          }

          @Override
          public CompletionStage<State> read(PartitionId partition) {
            // The call throws if the partition has just gone. That must fail the stage instead.
            return CompletableFuture.completedFuture(query)
                .thenCompose(q -> client.read(partition, q, ReadLevel.LINEARIZABLE, READ_DEADLINE))
                .thenApply(result -> stateOf(partition, result, steps));
          }
        };
    return new ProjectionTarget<>(name, client, store, handler, rebuilder);
  }

  private State stateOf(
      PartitionId partition, ReadResult<R> result, RaftProjection.Rebuild<T, R> steps) {
    if (result instanceof ReadResult.Answered<R> answer) {
      return new State(answer.token(), commitOf(within -> steps.load(within, answer.result())));
    }
    throw new IllegalStateException("the rebuild cannot read " + partition + ": " + result);
  }

  @Override
  public String load() throws Exception {
    return Objects.requireNonNull(
        store.load(name), "OffsetStore.load must return the empty text if it has no offset");
  }

  @Override
  public Commit handle(List<Committed<byte[]>> entries) {
    if (entries.isEmpty()) {
      return commitOf(transaction -> {});
    }
    return (expected, next) -> {
      List<Committed<C>> decoded = entries.stream().map(this::decoded).toList();
      return store.commit(name, expected, next, within -> handler.handle(within, decoded));
    };
  }

  private Commit commitOf(OffsetStore.Work<T> work) {
    return (expected, next) -> store.commit(name, expected, next, work);
  }

  private Committed<C> decoded(Committed<byte[]> entry) {
    Codec<C> codec = client.plain().codecs().command();
    List<C> commands =
        entry.commands().stream().map(bytes -> codec.decode(bytes, 0, bytes.length)).toList();
    return new Committed<>(entry.token(), entry.timestamp(), commands, entry.typeNames());
  }

  @Override
  public Optional<Rebuilder> rebuilder() {
    return Optional.ofNullable(rebuild);
  }
}
