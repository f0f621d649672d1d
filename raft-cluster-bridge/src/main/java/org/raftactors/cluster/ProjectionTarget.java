package org.raftactors.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.Applied;
import org.raftactors.Codecs;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.internal.client.projection.Target;
import org.raftactors.internal.commands.stream.FollowedCommand;
import org.raftactors.internal.commands.stream.WatchedCommands;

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
  public Commit handle(List<Committed<FollowedCommand>> entries, Consumer<List<String>> suspects) {
    if (entries.isEmpty()) {
      return commitOf(transaction -> {});
    } else if (entries.size() == 1) {
      return commitOf(within -> handleAlone(within, entries.get(0), suspects));
    }
    return commitOf(
        within ->
            handler.handle(
                within, entries.stream().map(each -> entryWith(decoded(each), each)).toList()));
  }

  /** After a failure, the runner hands over single entries, so only these need to be watched. */
  private void handleAlone(
      T within, Committed<FollowedCommand> entry, Consumer<List<String>> suspects)
      throws Exception {
    WatchedCommands<E> commands = new WatchedCommands<>(decoded(entry));
    try {
      handler.handle(within, List.of(entryWith(commands, entry)));
    } catch (Throwable e) {
      OptionalInt place = commands.current();
      List<FollowedCommand> all = entry.commands();
      List<Optional<String>> keys =
          (place.isPresent() ? List.of(all.get(place.getAsInt())) : all)
              .stream().map(this::keyOf).distinct().toList();
      // If a suspect has no known key, the other keys would be blamed in its place.
      if (keys.stream().allMatch(Optional::isPresent)) {
        suspects.accept(keys.stream().map(Optional::orElseThrow).toList());
      }
      throw e;
    }
  }

  /** The changed rows name the key even of a command that this build cannot decode. */
  private Optional<String> keyOf(FollowedCommand command) {
    Codecs<C, Q, R> codecs = client.plain().codecs();
    Applied<C, R> applied = command.withOutcome(codecs.command(), codecs.result());
    Optional<String> changed =
        applied.hasOutcome()
            ? applied.changes().stream().map(Applied.Change::key).findFirst()
            : Optional.empty();
    try {
      return codecs.keyOfCommand(applied.command()).or(() -> changed);
    } catch (Exception unreadable) { // Codecs written in Scala throw checked exceptions, too.
      return changed;
    }
  }

  private Commit commitOf(OffsetStore.Work<T> work) {
    return (expected, next) -> store.commit(name, expected, next, work);
  }

  private List<E> decoded(Committed<FollowedCommand> entry) {
    return entry.commands().stream().map(decoder).toList();
  }

  private Committed<E> entryWith(List<E> commands, Committed<FollowedCommand> entry) {
    return new Committed<>(entry.token(), entry.timestamp(), commands, entry.typeNames());
  }

  @Override
  public Optional<Rebuilder> rebuilder() {
    return Optional.ofNullable(rebuild);
  }
}
