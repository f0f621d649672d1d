package org.raftactors.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.Applied;
import org.raftactors.Codecs;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.projection.Target;
import org.raftactors.stream.FollowedCommand;

/** Connects a runner, which knows only bytes and offsets, to the application's types. */
record ProjectionTarget<C, E, Q, R, T>(
    String name,
    RaftClient<C, Q, R> client,
    OffsetStore<T> store,
    RaftProjection.Handler<T, E> handler,
    Function<FollowedCommand, E> decoder,
    Target.@Nullable Rebuilder rebuild)
    implements Target {

  private static final Duration READ_DEADLINE = Duration.ofSeconds(10);

  ProjectionTarget<C, E, Q, R, T> with(
      Q query, Function<R, Optional<Q>> next, RaftProjection.Rebuild<T, R> steps) {
    Rebuilder rebuilder =
        new Rebuilder() {
          @Override
          public Commit clear() {
            return commitOf(steps::clear);
          }

          @Override
          public CompletionStage<State> read(PartitionId partition) {
            return ask(partition, query)
                .thenApply(
                    first -> new State(first.token(), commitOf(within -> load(within, first))));
          }

          private void load(T within, ReadResult.Answered<R> first) throws Exception {
            PartitionId partition = first.token().partition();
            steps.load(within, first.result());
            for (Optional<Q> more = next.apply(first.result()); more.isPresent(); ) {
              ReadResult.Answered<R> page = ask(partition, more.get()).get();
              if (page.token().generation() != first.token().generation()) {
                throw new IllegalStateException(
                    partition + " was split or merged between two pages");
              }
              steps.load(within, page.result());
              more = next.apply(page.result());
            }
          }
        };
    return new ProjectionTarget<>(name, client, store, handler, decoder, rebuilder);
  }

  private CompletableFuture<ReadResult.Answered<R>> ask(PartitionId partition, Q query) {
    // The call throws if the partition has just gone. That must fail the stage instead.
    return CompletableFuture.completedFuture(query)
        .thenCompose(q -> client.read(partition, q, ReadLevel.LINEARIZABLE, READ_DEADLINE))
        .thenApply(result -> answerOf(partition, result));
  }

  private ReadResult.Answered<R> answerOf(PartitionId partition, ReadResult<R> result) {
    if (result instanceof ReadResult.Answered<R> answer) {
      return answer;
    }
    throw new IllegalStateException("the rebuild cannot read " + partition + ": " + result);
  }

  @Override
  public String load() throws Exception {
    return load(store, name);
  }

  static String load(OffsetStore<?> store, String name) throws Exception {
    return Objects.requireNonNull(
        store.load(name), "OffsetStore.load must return the empty text if it has no offset");
  }

  @Override
  public Commit handle(List<Committed<FollowedCommand>> entries, Consumer<String> failedKey) {
    if (entries.isEmpty()) {
      return commitOf(transaction -> {});
    }
    return commitOf(
        within -> {
          try {
            handler.handle(within, entries.stream().map(this::decoded).toList());
          } catch (Exception e) {
            if (entries.size() == 1) {
              entries.get(0).commands().stream()
                  .flatMap(this::keysOf)
                  .findFirst()
                  .ifPresent(failedKey);
            }
            throw e;
          }
        });
  }

  /** The changed rows name the key even of a command that this build cannot decode. */
  private Stream<String> keysOf(FollowedCommand command) {
    Codecs<C, Q, R> codecs = client.plain().codecs();
    Applied<C, R> applied = command.withOutcome(codecs.command(), codecs.result());
    return applied.hasOutcome() && !applied.changes().isEmpty()
        ? applied.changes().stream().map(Applied.Change::key)
        : codecs.keyOfCommand(applied.command()).stream();
  }

  private Commit commitOf(OffsetStore.Work<T> work) {
    return (expected, next) -> store.commit(name, expected, next, work);
  }

  private Committed<E> decoded(Committed<FollowedCommand> entry) {
    List<E> commands = entry.commands().stream().map(decoder).toList();
    return new Committed<>(entry.token(), entry.timestamp(), commands, entry.typeNames());
  }

  @Override
  public Optional<Rebuilder> rebuilder() {
    return Optional.ofNullable(rebuild);
  }
}
