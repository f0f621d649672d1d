package org.raftactors.journal.internal.moving;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.MoveReport;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.moving.Side.Event;
import org.raftactors.journal.internal.moving.Side.State;
import org.raftactors.journal.internal.reading.Selection;
import org.raftactors.journal.internal.streams.Queries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The options of an import or an export. It checks them, lists the ids, and starts the run. */
public final class Move {

  private static final Logger LOG = LoggerFactory.getLogger(Move.class);
  private static final int MAX_PARALLELISM = 256;

  private final ActorSystem system;
  private final ActorSystem otherSystem;
  private final Plugins plugins;
  private int parallelism = 16;
  private Predicate<String> filter = id -> true;
  private Consumer<MoveReport> listener = progress -> {};
  private boolean comparesAll = true;
  private boolean deletesMissingStates;
  private Predicate<String> acceptsDeletedEvents = id -> false;
  private Predicate<String> skipsEventsBeforeSnapshot = id -> false;
  private Predicate<String> skipsFilteredEvents = id -> false;

  /** Takes the actor system of the replicated journal, and the other plugins. */
  public Move(ClassicActorSystemProvider system, Plugins plugins) {
    this.system = system.classicSystem();
    this.otherSystem = plugins.system().orElse(this.system);
    this.plugins = plugins;
    for (String id : List.of(plugins.journal(), plugins.snapshotStore(), plugins.stateStore())) {
      refuseOwnPlugin(id);
    }
  }

  // The class decides, because the settings can redirect any plugin id to the replicated journal.
  private void refuseOwnPlugin(String id) {
    if (otherSystem.equals(system) && !id.isEmpty() && Plugins.isReplicated(system, id)) {
      throw new IllegalArgumentException(
          ("%1$s.class is %2$s, so %1$s is the replicated journal of this actor system, which"
               + " cannot be moved into itself. If the settings redirect this plugin id, remove the"
               + " redirection in this process. To use another cluster, name its actor system with"
               + " OtherPlugins.inSystem")
              .formatted(id, Plugins.section(system, id).getString("class")));
    }
  }

  /** Sets the number of ids that are moved at once. */
  public void parallelism(int ids) {
    if (ids < 1 || ids > MAX_PARALLELISM) {
      throw new IllegalArgumentException(
          "parallelism is %d, but must be from 1 to %d".formatted(ids, MAX_PARALLELISM));
    }
    parallelism = ids;
  }

  /** Leaves out the ids that the filter refuses. */
  public void only(Predicate<String> ids) {
    filter = Objects.requireNonNull(ids);
  }

  /** Sets the listener for the progress. */
  public void onProgress(Consumer<MoveReport> progress) {
    listener = Objects.requireNonNull(progress);
  }

  /** Leaves the events of earlier runs out of the comparison. */
  public void compareOnlyNewEvents() {
    comparesAll = false;
  }

  /** Deletes the durable states of which the source has no trace. */
  public void deleteMissingStates() {
    deletesMissingStates = true;
  }

  /** Selects the ids whose first events may be deleted without a snapshot. */
  public void acceptDeletedEvents(Predicate<String> ids) {
    acceptsDeletedEvents = Objects.requireNonNull(ids);
  }

  /** Selects the ids whose events are read only after their newest snapshot. */
  public void skipEventsBeforeSnapshot(Predicate<String> ids) {
    skipsEventsBeforeSnapshot = Objects.requireNonNull(ids);
  }

  /** Selects the ids whose events are left out if Pekko's replay filter hides them. */
  public void skipFilteredEvents(Predicate<String> ids) {
    skipsFilteredEvents = Objects.requireNonNull(ids);
  }

  /** Runs an import. A tagger is null if the user has not set it. */
  public MoveReport runImport(
      @Nullable Function<EventEnvelope, Set<String>> tagger,
      @Nullable UnaryOperator<String> stateTagger) {
    if (plugins.hasEvents() && tagger == null) {
      throw new IllegalStateException(
          "the import needs a tagger, since journals do not give the tags of their events. If the"
              + " events have no tags, call tagger(event -> Set.of())");
    }
    if (plugins.hasStates() && (stateTagger == null || plugins.stateIds().isEmpty())) {
      throw new IllegalStateException(
          "the import of durable state needs OtherPlugins.stateIds and a stateTagger, since stores"
              + " give neither. If the states have no tag, call stateTagger(id -> \"\")");
    }
    Side other = PluginSide.of(otherSystem, plugins);
    Source<String, ?> ids = plugins.hasEvents() ? idsOfOtherJournal() : Source.empty();
    Connection connection = Connection.of(system);
    var route =
        new Route(
            other,
            new RaftSide(connection),
            event -> tagged(event, Objects.requireNonNull(tagger)),
            (id, state) -> tagged(id, state, Objects.requireNonNull(stateTagger)),
            new Checksums(connection.bodies()),
            comparesAll,
            deletesMissingStates,
            acceptsDeletedEvents,
            skipsEventsBeforeSnapshot,
            skipsFilteredEvents);
    Tally tally = run("import", route, ids);
    MoveReport report = tally.report(Optional.empty());
    if (report.matches()) {
      var offset = Queries.of(system).currentOffset();
      report = tally.report(Optional.of(Waiting.untilItEnds("finding the offset", offset)));
    }
    return logged("import", report);
  }

  /** Runs an export. */
  public MoveReport runExport() {
    Side other = PluginSide.of(otherSystem, plugins);
    Connection connection = Connection.of(system);
    var route =
        new Route(
            new RaftSide(connection),
            other,
            event -> event,
            (id, state) -> state,
            new Checksums(connection.bodies()),
            comparesAll,
            true, // The other side refuses to replace a state by a lower revision.
            id -> true, // The source has its own snapshot store, which cannot be the wrong store.
            id -> false,
            id -> false);
    Tally tally = run("export", route, plugins.ids().orElse(Source.empty()));
    return logged("export", tally.report(Optional.empty()));
  }

  private static Event tagged(Event event, Function<EventEnvelope, Set<String>> tagger) {
    PersistentRepr stored = event.stored();
    var envelope =
        new EventEnvelope(
            Offset.noOffset(),
            stored.persistenceId(),
            stored.sequenceNr(),
            stored.payload(),
            stored.timestamp(),
            stored.metadata());
    try {
      return new Event(stored, tagger.apply(envelope).stream().sorted().toList());
    } catch (RuntimeException e) {
      throw Waiting.failed("the tagger at event " + event.number(), e);
    }
  }

  private static State tagged(String id, State state, UnaryOperator<String> tagger) {
    try {
      return new State(state.revision(), state.value(), Objects.requireNonNull(tagger.apply(id)));
    } catch (RuntimeException e) {
      throw Waiting.failed("the stateTagger", e);
    }
  }

  private Source<String, ?> idsOfOtherJournal() {
    if (plugins.ids().isPresent()) {
      return plugins.ids().get();
    }
    String name = plugins.readJournal();
    if (name.isEmpty()) {
      throw new IllegalStateException(
          "the import needs the ids of the entities. Call OtherPlugins.ids or idsOfReadJournal");
    }
    refuseOwnPlugin(name);
    if (Plugins.isJdbc(otherSystem, name)) {
      throw new IllegalArgumentException(
          ("%s leaves out the entities that have a snapshot and no events, so the import would lose"
                  + " them. Pass the result of this query to OtherPlugins.ids instead: SELECT"
                  + " persistence_id FROM event_journal UNION SELECT persistence_id FROM snapshot")
              .formatted(name));
    }
    if (PersistenceQuery.get(otherSystem).getReadJournalFor(ReadJournal.class, name)
        instanceof CurrentPersistenceIdsQuery query) {
      return query.currentPersistenceIds();
    }
    throw new IllegalArgumentException(
        name + " has no currentPersistenceIds query. Pass the ids to OtherPlugins.ids instead");
  }

  // The ids of the replicated journal are added in an import, too. The old plugins may no longer
  // list an entity that was deleted after an earlier run had copied it.
  private Tally run(String name, Route route, Source<String, ?> ids) {
    LOG.info("The {} from {} to {} lists the ids", name, route.source(), route.target());
    Set<String> entities = plugins.hasEvents() ? list(ids, Index.EVENT_IDS) : Set.of();
    Set<String> states =
        plugins.hasStates()
            ? list(plugins.stateIds().orElse(Source.empty()), Index.STATE_IDS)
            : Set.of();
    if (entities.isEmpty() && states.isEmpty()) {
      throw new JournalException(
          "the %s has found no id in %s. Check its settings, the given ids and the filter"
              .formatted(name, route.source()),
          null);
    }
    return new Workers(name, route, entities, states).run(parallelism, listener);
  }

  private Set<String> list(Source<String, ?> given, Index index) {
    Set<String> ids = new LinkedHashSet<>();
    var own = Queries.of(system).ofSlices(new Selection(index, ""), Offset.noOffset(), false);
    collect("listing the given ids", given, ids);
    collect("listing the ids of the replicated journal", own.map(Stored::id), ids);
    return ids;
  }

  private void collect(String what, Source<String, ?> ids, Set<String> all) {
    Waiting.untilItEnds(
        what, ids.idleTimeout(Waiting.LIMIT).filter(filter::test).runForeach(all::add, system));
  }

  private static MoveReport logged(String name, MoveReport report) {
    if (report.matches()) {
      LOG.info("The {} has ended. {}", name, report);
    } else {
      LOG.warn("The {} has ended. {}", name, report);
    }
    return report;
  }
}
