package org.raftactors.journal.internal.moving;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.journal.AsyncWriteJournal;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.snapshot.SnapshotStore;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.pekko.PluginProtocol;
import org.raftactors.journal.plugin.RaftJournal;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Any other plugins. It sends them the messages that persistent actors send, and that Pekko's test
 * suites require of every plugin. Queries would not give the manifests of event adapters, and a
 * persistent actor could not write an entity whose first events are deleted.
 *
 * <p>Journals disagree on the limit of a replay: some count stored events, and others count
 * numbers, including deleted numbers. Some also end a replay at a wide gap. So events are read in
 * narrow <em>windows</em> of numbers, without a limit, and an empty window is not the end.
 */
sealed class PluginSide implements Side permits OtherCluster {

  private static final StepBound EVENTS_IN_A_WRITE =
      new StepBound("events in a write of an export", 100, 1);
  private static final String WIDEST_GAP_OF_JDBC = "replayBatchSize";
  private static final String PLACEHOLDER = "a deleted event";

  private final ActorSystem system;
  private final Plugins ids;
  private int window = Pages.EVENTS;

  /** Throws an {@code IllegalArgumentException} for settings that would change what is copied. */
  PluginSide(ActorSystem system, Plugins ids) {
    this.system = system;
    this.ids = ids;
    if (ids.hasEvents()) {
      Config journal =
          Plugins.section(system, ids.journal())
              .withFallback(Plugins.section(system, Persistence.JournalFallbackConfigPath()));
      refuseA(SnapshotStore.class, ids.journal(), "a snapshot store");
      refuseA(AsyncWriteJournal.class, ids.snapshotStore(), "a journal");
      if (journal.hasPath(WIDEST_GAP_OF_JDBC)) {
        window = Math.max(1, Math.min(window, journal.getInt(WIDEST_GAP_OF_JDBC)));
      }
      String bindings = "event-adapter-bindings";
      if (journal.hasPath(bindings) && !journal.getObject(bindings).isEmpty()) {
        throw new IllegalArgumentException(
            ("%s.%s names %s, but must be empty in the process that moves the journal. The events"
                    + " are copied as they are stored, and would otherwise be adapted twice")
                .formatted(ids.journal(), bindings, journal.getObject(bindings).keySet()));
      }
      String filter = journal.getString("replay-filter.mode");
      if (!filter.equalsIgnoreCase("off")) {
        throw new IllegalArgumentException(
            ("%s.replay-filter.mode is %s, but must be off in the process that moves the journal."
                    + " The filter could hide the events of a second writer")
                .formatted(ids.journal(), filter));
      }
    }
    if (ids.hasStates()) {
      Plugins.section(system, ids.stateStore());
    }
  }

  /** Gives the side for the plugins. */
  static Side of(ActorSystem system, Plugins ids) {
    return ids.hasEvents() && Plugins.isA(RaftJournal.class, system, ids.journal())
        ? new OtherCluster(system, ids)
        : new PluginSide(system, ids);
  }

  private void refuseA(Class<?> type, String pluginId, String what) {
    if (Plugins.isA(type, system, pluginId)) {
      throw new IllegalArgumentException(
          "%s is %s, but OtherPlugins.of takes first the journal, and then the snapshot store"
              .formatted(pluginId, what));
    }
  }

  // An event that a replay with a limit gives is the first event, but an empty replay proves
  // nothing.
  @Override
  public Head head(String id, long from) {
    List<PersistentRepr> first = new ArrayList<>();
    long named = replay(id, from, Long.MAX_VALUE, 1, first::add);
    // A journal may look for the highest number only from the beginning of the replay on.
    long highest = from == 1 ? named : highest(id);
    if (first.isEmpty()) {
      events(id, from, highest, window).forEach(event -> first.add(event.stored()));
    }
    return new Head(first.isEmpty() ? 0 : first.get(0).sequenceNr(), highest);
  }

  @Override
  public long highest(String id) {
    return replay(id, 1, 0, 0, event -> {});
  }

  @Override
  public List<Event> events(String id, long from, long to, int limit) {
    List<Event> events = new ArrayList<>();
    for (long readTo = from - 1; readTo < to && events.isEmpty(); ) {
      long begin = readTo + 1;
      readTo += Math.min(Math.min(limit, window), to - readTo);
      replay(id, begin, readTo, Long.MAX_VALUE, event -> events.add(new Event(event, List.of())));
    }
    return events;
  }

  @Override
  public Recovered recover(String id, long from, long to) {
    Recovered recovered = new Recovered();
    if (from <= to) {
      replay(
          id,
          from,
          to,
          Long.MAX_VALUE,
          event ->
              recovered.add(
                  event.sequenceNr(), Objects.requireNonNullElse(event.writerUuid(), "")));
    }
    return recovered;
  }

  /** Hands each event to the consumer, and gives the highest number. */
  private long replay(
      String id, long from, long to, long limit, Consumer<PersistentRepr> consumer) {
    Object end =
        ask(
            "a replay from event " + from + " of " + ids.journal(),
            journal(),
            replyTo -> PluginProtocol.replay(id, from, to, limit, replyTo),
            answer -> {
              Optional<PersistentRepr> event = PluginProtocol.replayedIn(answer);
              event.ifPresent(consumer);
              return event.isEmpty();
            });
    return PluginProtocol.highestIn(end);
  }

  @Override
  public boolean isSnapshotOptional() {
    return Plugins.section(system, ids.snapshotStore())
        .withFallback(Plugins.section(system, Persistence.SnapshotStoreFallbackConfigPath()))
        .getBoolean("snapshot-is-optional");
  }

  @Override
  public Optional<SelectedSnapshot> newestSnapshot(String id) {
    return PluginProtocol.snapshotIn(askSnapshotStore("loading", PluginProtocol.loadSnapshot(id)));
  }

  @Override
  public State state(String id) {
    GetObjectResult<Object> found =
        Waiting.on("a read of " + ids.stateStore(), stateStore().getObject(id));
    // That plugin removes the row of a deleted state, and swallows the errors of serializers.
    if (found.value().isEmpty()
        && found.revision() > 0
        && Plugins.isJdbc(system, ids.stateStore())) {
      throw new JournalException(
          ("%s cannot deserialize revision %d. This process needs the classes and serializers of"
                  + " the application")
              .formatted(ids.stateStore(), found.revision()),
          null);
    }
    return new State(found.revision(), found.value(), "");
  }

  @Override
  public void requireOnlyCopies(String id, Head head) {
    // Other plugins do not tell who has written an event.
  }

  // Each write is atomic, so that a rejected event leaves no gap before the events after it.
  @Override
  public void append(String id, long highest, List<Event> events) {
    int begin = 0;
    for (int end = 1; end <= events.size(); end++) {
      if (end == events.size()
          || end - begin == EVENTS_IN_A_WRITE.get()
          || events.get(end).number() != events.get(end - 1).number() + 1) {
        write(events.subList(begin, end).stream().map(PluginSide::tagged).toList());
        begin = end;
      }
    }
  }

  private static PersistentRepr tagged(Event event) {
    PersistentRepr stored = event.stored();
    var tags = CollectionConverters.asScala(event.tags()).<String>toSet();
    return tags.isEmpty() ? stored : stored.withPayload(new Tagged(stored.payload(), tags));
  }

  private void write(List<PersistentRepr> events) {
    long last = events.get(events.size() - 1).sequenceNr();
    ask(
        "a write from event " + events.get(0).sequenceNr() + " to " + ids.journal(),
        journal(),
        replyTo -> PluginProtocol.write(events, replyTo),
        answer ->
            PluginProtocol.isWritten(answer, last) || PluginProtocol.failureIn(answer) != null);
  }

  // A journal remembers only numbers that it has stored. If the entity still has events here, its
  // snapshot has the number instead.
  @Override
  public void skipTo(String id, long highest, long number) {
    if (head(id).first() == 0) {
      write(List.of(PersistentRepr.apply(PLACEHOLDER, number, id, "", false, null, "export")));
      deleteEvents(id, number);
    }
  }

  @Override
  public void deleteEvents(String id, long to) {
    ask(
        "a deletion in " + ids.journal(),
        journal(),
        replyTo -> PluginProtocol.deleteEvents(id, to, replyTo),
        answer -> true);
  }

  @Override
  public void saveSnapshot(SelectedSnapshot snapshot) {
    askSnapshotStore("saving", PluginProtocol.saveSnapshot(snapshot));
  }

  @Override
  public void deleteSnapshot(SnapshotMetadata snapshot) {
    askSnapshotStore("deleting", PluginProtocol.deleteSnapshot(snapshot));
  }

  // Stores accept only the next revision. They disagree on the revision that a deletion must name.
  @Override
  @SuppressWarnings("deprecation")
  public boolean replace(String id, State stored, State wanted) {
    String what = "a write to " + ids.stateStore();
    if (stored.value().isEmpty() && wanted.value().isEmpty()) {
      return false;
    } else if (stored.revision() >= wanted.revision()) {
      throw new Conflict(
          "%s has another durable state at revision %d, and the source is only at revision %d"
              .formatted(ids.stateStore(), stored.revision(), wanted.revision()));
    } else if (wanted.value().isEmpty()) {
      Waiting.on(what, stateStore().deleteObject(id));
      return true;
    }
    for (long revision = stored.revision() + 1; revision <= wanted.revision(); revision++) {
      Waiting.on(what, stateStore().upsertObject(id, revision, wanted.value().get(), wanted.tag()));
    }
    return true;
  }

  private ActorRef journal() {
    return PluginProtocol.journal(system, ids.journal());
  }

  @SuppressWarnings("unchecked")
  private DurableStateUpdateStore<Object> stateStore() {
    return DurableStateStoreRegistry.get(system)
        .getDurableStateStoreFor(DurableStateUpdateStore.class, ids.stateStore());
  }

  private Object askSnapshotStore(String verb, Object request) {
    String name = ids.snapshotStore();
    ActorRef store = PluginProtocol.snapshotStore(system, name);
    return ask(verb + " a snapshot of " + name, store, replyTo -> request, answer -> true);
  }

  /**
   * Shows each answer to the predicate, and gives the last answer, or throws if it is a failure. A
   * replay has no backpressure, so the buffer has no bound, like the mailbox of an entity.
   */
  private Object ask(
      String what, ActorRef plugin, Function<ActorRef, Object> request, Predicate<Object> isLast) {
    var stream =
        Source.<Object>actorRef(
                answer -> Optional.empty(),
                answer -> Optional.empty(),
                Integer.MAX_VALUE,
                OverflowStrategy.fail())
            .takeWhile(answer -> !isLast.test(answer), true)
            .idleTimeout(Waiting.LIMIT)
            .toMat(Sink.last(), Keep.both())
            .run(system);
    plugin.tell(request.apply(stream.first()), stream.first());
    Object last = Waiting.untilItEnds(what, stream.second());
    Throwable failure = PluginProtocol.failureIn(last);
    if (failure != null) {
      throw Waiting.failed(what, failure);
    }
    return last;
  }

  @Override
  public String toString() {
    return ids.hasEvents() ? ids.journal() : ids.stateStore();
  }
}
