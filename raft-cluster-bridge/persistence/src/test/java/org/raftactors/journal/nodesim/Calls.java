package org.raftactors.journal.nodesim;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.pekko.PluginProtocol;
import org.raftactors.journal.internal.writing.Deletions;
import org.raftactors.journal.internal.writing.SnapshotCalls;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;

/**
 * The calls of a tour in one process. Most of them send the plugins the messages of persistent
 * actors, so that a stop can choose each number, bound and field.
 */
record Calls(Visit visit, Caller at) {

  /** Returns the calls of a process other than this process. */
  Calls elsewhere() {
    return new Calls(visit, at instanceof RemoteProcess ? visit.node() : visit.remote());
  }

  Connection connection() {
    return visit.get(at, () -> Connection.of(at.system()));
  }

  Tap openTap() {
    return ((Tap) connection().cluster()).open();
  }

  RaftReadJournal queries() {
    return visit.get(
        at,
        () ->
            PersistenceQuery.get(at.system())
                .getReadJournalFor(RaftReadJournal.class, RaftPersistence.READ_JOURNAL));
  }

  @SuppressWarnings("unchecked") // A class literal has no type argument.
  DurableStateUpdateStore<Object> states() {
    return visit.get(
        at,
        () ->
            DurableStateStoreRegistry.get(at.system())
                .getDurableStateStoreFor(
                    DurableStateUpdateStore.class, RaftPersistence.STATE_STORE));
  }

  <T> T ask(Supplier<CompletionStage<T>> call) {
    return visit.ask(at, call);
  }

  <T> List<T> all(Source<T, ?> query) {
    return visit.all(at, () -> query);
  }

  <T> void expectFailure(String what, Class<?> type, Supplier<CompletionStage<T>> call) {
    visit.expectFailure(what, type, at, call);
  }

  void expectFailedQuery(String what, Class<?> type, Supplier<Source<?, ?>> query) {
    expectFailure(what, type, () -> query.get().map(it -> "").runWith(Sink.seq(), at.system()));
  }

  Answer send(Command.OfEntity command) {
    return ask(() -> Connection.of(at.system()).requests().write(command));
  }

  CompletionStage<Boolean> erase(String id) {
    return new Deletions(Connection.of(at.system())).erase(id);
  }

  /** Makes the calls of a new instance of an entity, stops it, and gives its last state. */
  CompletionStage<List<Object>> entity(
      String id, Function<Entity, CompletionStage<List<Object>>> calls) {
    Entity entity = new Entity(at.system(), id);
    return calls.apply(entity).whenComplete((state, failure) -> entity.stop());
  }

  static PersistentRepr event(String id, long number, Object payload, String writer) {
    return PersistentRepr.apply(payload, number, id, "", false, null, writer);
  }

  static Tagged tagged(Object payload, String... tags) {
    return new Tagged(payload, new TreeSet<>(List.of(tags)));
  }

  /** Sends atomic writes as one actor, and shows each answer to a listener. */
  CompletionStage<List<Object>> write(
      List<List<PersistentRepr>> writes, Consumer<Object> listener) {
    AtomicInteger open = new AtomicInteger(writes.stream().mapToInt(List::size).sum());
    return exchange(
        journal(),
        replyTo -> writes.stream().map(it -> PluginProtocol.write(it, replyTo)).toList(),
        answer -> {
          listener.accept(answer);
          return answer instanceof JournalProtocol.WriteMessageSuccess
              && open.decrementAndGet() == 0;
        });
  }

  CompletionStage<List<Object>> write(PersistentRepr... events) {
    return write(List.of(List.of(events)), answer -> {});
  }

  /** The events of a replay, and the entity's highest number. */
  record Replayed(List<PersistentRepr> events, long highest) {}

  CompletionStage<Replayed> replay(String id, long from, long to, long max) {
    return exchange(
            journal(),
            replyTo -> List.of(PluginProtocol.replay(id, from, to, max, replyTo)),
            answer -> PluginProtocol.replayedIn(answer).isEmpty())
        .thenApply(
            answers ->
                new Replayed(
                    answers.stream().flatMap(it -> PluginProtocol.replayedIn(it).stream()).toList(),
                    PluginProtocol.highestIn(answers.get(answers.size() - 1))));
  }

  Replayed replayAll(String id) {
    return ask(() -> replay(id, 1, Long.MAX_VALUE, Long.MAX_VALUE));
  }

  void deleteEvents(String id, long to) {
    ask(
        () ->
            exchange(
                journal(), it -> List.of(PluginProtocol.deleteEvents(id, to, it)), it -> true));
  }

  /** Bypasses the plugin's actor, which would replace the timestamp by the real time. */
  CompletionStage<Done> save(SnapshotMetadata metadata, Object value) {
    return new SnapshotCalls(Connection.of(at.system())).save(metadata, value);
  }

  Optional<SelectedSnapshot> load(String id, SnapshotSelectionCriteria criteria) {
    var request = new SnapshotProtocol.LoadSnapshot(id, criteria, Long.MAX_VALUE);
    return PluginProtocol.snapshotIn(askSnapshotStore(request));
  }

  Object askSnapshotStore(Object request) {
    ActorRef store =
        visit.get(
            at,
            () ->
                PluginProtocol.snapshotStore(
                    at.system().classicSystem(), RaftPersistence.SNAPSHOT_STORE));
    Object answer = ask(() -> exchange(store, replyTo -> List.of(request), it -> true)).get(0);
    visit.need(!(answer instanceof DeleteSnapshotsFailure), "a deletion gives " + answer);
    return answer;
  }

  private ActorRef journal() {
    return PluginProtocol.journal(at.system().classicSystem(), RaftPersistence.JOURNAL);
  }

  private CompletionStage<List<Object>> exchange(
      ActorRef plugin, Function<ActorRef, List<Object>> requests, Predicate<Object> isLast) {
    var stream =
        Source.<Object>actorRef(
                it -> Optional.empty(), it -> Optional.empty(), 1_000, OverflowStrategy.fail())
            .takeWhile(it -> PluginProtocol.failureIn(it) == null && !isLast.test(it), true)
            .toMat(Sink.seq(), Keep.both())
            .run(at.system());
    requests.apply(stream.first()).forEach(each -> plugin.tell(each, stream.first()));
    // The executor is named because a future from Scala would choose the common pool.
    CompletableFuture<List<Object>> result = new CompletableFuture<>();
    var unused =
        stream
            .second()
            .handleAsync(
                (answers, thrown) -> {
                  Throwable failure =
                      thrown != null
                          ? thrown
                          : PluginProtocol.failureIn(answers.get(answers.size() - 1));
                  return failure == null
                      ? result.complete(answers)
                      : result.completeExceptionally(failure);
                },
                Runnable::run);
    return result;
  }
}
