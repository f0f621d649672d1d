package org.raftactors.journal.moving;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteSnapshotFailure;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.JournalException;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * Any other plugins. It sends them the messages that persistent actors send, and that Pekko's test
 * suites require of every plugin. Queries would not give the manifests of event adapters, and a
 * persistent actor could not write an entity whose first events are deleted.
 */
final class PluginSide implements Side {

  private static final int EVENTS_IN_A_WRITE = 100;
  private static final String PLACEHOLDER = "a deleted event";

  private final ActorSystem system;
  private final Plugins ids;

  /** Throws an {@code IllegalArgumentException} for settings that would change what is copied. */
  PluginSide(ActorSystem system, Plugins ids) {
    this.system = system;
    this.ids = ids;
    if (ids.hasEvents()) {
      Config journal =
          Plugins.section(system, ids.journal())
              .withFallback(Plugins.section(system, Persistence.JournalFallbackConfigPath()));
      Plugins.section(system, ids.snapshotStore());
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

  @Override
  public Head head(String id) {
    List<Object> answers = replay(id, 1, Long.MAX_VALUE, 1);
    return new Head(
        answers.get(0) instanceof JournalProtocol.ReplayedMessage first
            ? first.persistent().sequenceNr()
            : 0,
        highestIn(answers));
  }

  @Override
  public long highest(String id) {
    return highestIn(replay(id, 1, 0, 0));
  }

  private static long highestIn(List<Object> answers) {
    return ((JournalProtocol.RecoverySuccess) answers.get(answers.size() - 1)).highestSequenceNr();
  }

  @Override
  public List<Event> events(String id, long from, long to, int limit) {
    List<Object> answers = replay(id, from, to, limit);
    return answers.subList(0, answers.size() - 1).stream()
        .map(
            answer -> new Event(((JournalProtocol.ReplayedMessage) answer).persistent(), List.of()))
        .toList();
  }

  private List<Object> replay(String id, long from, long to, int limit) {
    return ask(
        "a replay from event " + from + " of " + ids.journal(),
        journal(),
        replyTo -> new JournalProtocol.ReplayMessages(from, to, limit, id, replyTo),
        answer -> !(answer instanceof JournalProtocol.ReplayedMessage));
  }

  @Override
  public Optional<SelectedSnapshot> newestSnapshot(String id) {
    var load =
        new SnapshotProtocol.LoadSnapshot(id, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE);
    var result = (SnapshotProtocol.LoadSnapshotResult) askSnapshotStore("loading", load);
    return OptionConverters.toJava(result.snapshot());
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
          || end - begin == EVENTS_IN_A_WRITE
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
    PersistentEnvelope write = AtomicWrite.apply(CollectionConverters.asScala(events).toList());
    var batch = CollectionConverters.asScala(List.of(write)).toList();
    long last = events.get(events.size() - 1).sequenceNr();
    ask(
        "a write from event " + events.get(0).sequenceNr() + " to " + ids.journal(),
        journal(),
        replyTo -> new JournalProtocol.WriteMessages(batch, replyTo, 0),
        answer ->
            answer instanceof JournalProtocol.WriteMessageSuccess success
                ? success.persistent().sequenceNr() == last
                : failureIn(answer) != null);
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
        replyTo -> new JournalProtocol.DeleteMessagesTo(id, to, replyTo),
        answer -> true);
  }

  @Override
  public void saveSnapshot(SelectedSnapshot snapshot) {
    askSnapshotStore(
        "saving", new SnapshotProtocol.SaveSnapshot(snapshot.metadata(), snapshot.snapshot()));
  }

  @Override
  public void deleteSnapshot(SnapshotMetadata snapshot) {
    askSnapshotStore("deleting", new SnapshotProtocol.DeleteSnapshot(snapshot));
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
    return Persistence.get(system).journalFor(ids.journal(), ConfigFactory.empty());
  }

  @SuppressWarnings("unchecked")
  private DurableStateUpdateStore<Object> stateStore() {
    return DurableStateStoreRegistry.get(system)
        .getDurableStateStoreFor(DurableStateUpdateStore.class, ids.stateStore());
  }

  private Object askSnapshotStore(String verb, Object request) {
    String name = ids.snapshotStore();
    ActorRef store = Persistence.get(system).snapshotStoreFor(name, ConfigFactory.empty());
    return ask(verb + " a snapshot of " + name, store, replyTo -> request, answer -> true).get(0);
  }

  /** Gives the answers up to the last one, and throws if that one is a failure. */
  private List<Object> ask(
      String what, ActorRef plugin, Function<ActorRef, Object> request, Predicate<Object> isLast) {
    var stream =
        Source.<Object>actorRef(
                answer -> Optional.empty(),
                answer -> Optional.empty(),
                2 * Pages.EVENTS,
                OverflowStrategy.fail())
            .takeWhile(answer -> !isLast.test(answer), true)
            .idleTimeout(Waiting.LIMIT)
            .toMat(Sink.seq(), Keep.both())
            .run(system);
    plugin.tell(request.apply(stream.first()), stream.first());
    List<Object> answers = Waiting.untilItEnds(what, stream.second());
    Throwable failure = failureIn(answers.get(answers.size() - 1));
    if (failure != null) {
      throw Waiting.failed(what, failure);
    }
    return answers;
  }

  private static @Nullable Throwable failureIn(Object answer) {
    if (answer instanceof JournalProtocol.ReplayMessagesFailure failure) {
      return failure.cause();
    } else if (answer instanceof JournalProtocol.WriteMessagesFailed failure) {
      return failure.cause();
    } else if (answer instanceof JournalProtocol.WriteMessageRejected failure) {
      return failure.cause();
    } else if (answer instanceof DeleteMessagesFailure failure) {
      return failure.cause();
    } else if (answer instanceof SnapshotProtocol.LoadSnapshotFailed failure) {
      return failure.cause();
    } else if (answer instanceof SaveSnapshotFailure failure) {
      return failure.cause();
    }
    return answer instanceof DeleteSnapshotFailure failure ? failure.cause() : null;
  }

  @Override
  public String toString() {
    return ids.hasEvents() ? ids.journal() : ids.stateStore();
  }
}
