package org.raftactors.internal.actor;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.japi.JavaPartialFunction;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.SnapshotCompleted;
import org.apache.pekko.persistence.typed.SnapshotFailed;
import org.apache.pekko.persistence.typed.scaladsl.Effect;
import org.apache.pekko.persistence.typed.scaladsl.EventSourcedBehavior;
import org.jspecify.annotations.Nullable;
import org.raftactors.LogStore;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.internal.actor.log.LogDeletion;
import org.raftactors.internal.actor.lookup.DeferredStart;
import org.raftactors.internal.actor.machine.LogDamaged;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.StartLimiter;
import org.raftactors.internal.actor.shared.TailBudget;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.pekko.PersistFailures;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/**
 * The event-sourced inside of a replica: persists {@link Written} events one at a time, and in
 * recovery adds them up to the {@link DurableState} and the tail of the log. Belongs to one
 * incarnation.
 *
 * <p>Durable is an event when {@link Persist#onDurable} runs; a crash before leaves it written or
 * not. The Pekko snapshot saves the state without the entries, which then are on disk only.
 */
final class DurableLog {

  /**
   * The only command: persist an event.
   *
   * @param event event to write; at most one is in flight
   * @param onDurable gets the state after it, in the actor, once it is durable
   */
  record Persist(Written event, Consumer<DurableState> onDurable) {}

  /** Told how it goes. */
  interface Listener {
    /**
     * The journal was read to its end.
     *
     * @param durable state after all events
     * @param log the same with a tail of entries
     * @param isEmpty true if the journal has never had an event
     */
    void recovered(DurableState durable, RaftLog log, boolean isEmpty);

    /** The journal ends with the mark of a replica that has left its partition for good. */
    void removed();

    /**
     * The state could not be saved: nothing is lost, but nothing can be deleted either.
     *
     * @param cause failure of the snapshot store
     */
    void stateNotSaved(Throwable cause);

    /**
     * The journal or the snapshot store failed; this inside is about to end.
     *
     * @param cause failure of the journal or the snapshot store
     */
    void failing(Throwable cause);
  }

  private static final scala.collection.immutable.Set<String> NO_TAGS =
      scala.collection.immutable.Set$.MODULE$.empty();

  /** The next write waits for a saved state, so an early save must follow this many events. */
  private static final int EVENTS_BEFORE_EARLY_SAVE = 128;

  /**
   * The most early saves in one interval, and the least ratio of the entries to the saved bytes.
   */
  private static final int EARLY_SAVES = 16;

  private final LogStore logStore;
  private final PartitionSettings settings;
  private final org.apache.pekko.actor.typed.scaladsl.ActorContext<?> context;
  private final DurableState initial;
  private final StartLimiter.Start start;
  private final TailBudget tails;
  private final Listener listener;
  private final LogDeletion deletion;
  private final boolean hadJournal;
  private @Nullable RaftLog replayed;
  private boolean recovering = true;

  /** The replica has left its partition: nothing else that was read counts. */
  private boolean ended;

  private @Nullable DurableState before;

  // What a start would read after the last saved state.
  private long unsavedEvents;
  private long unsavedBytes;

  private DurableLog(
      ActorContext<RaftPartition.Command> context,
      ReplicaBlueprint<?, ?, ?> blueprint,
      StartLimiter.Start start,
      Listener listener,
      LogDeletion deletion) {
    this.deletion = deletion;
    this.context = context.asScala();
    this.tails = TailBudget.get(context.getSystem());
    this.logStore = blueprint.logStore();
    this.settings = blueprint.settings();
    this.initial = DurableState.initial(blueprint.firstBase());
    this.start = start;
    this.listener = listener;
    this.hadJournal =
        blueprint.node().deferredStart().filter(DeferredStart::hadJournal).isPresent();
  }

  /** The behavior: Pekko's Scala API, since only it can switch the publishing of events off. */
  @SuppressWarnings("unchecked") // a Scala trait that extends a class is a mere interface to Java
  static Behavior<Persist> create(
      ActorContext<RaftPartition.Command> context,
      ReplicaBlueprint<?, ?, ?> blueprint,
      StartLimiter.Start start,
      Listener listener,
      LogDeletion deletion) {
    PartitionSettings settings = blueprint.settings();
    context.setLoggerName("org.raftactors.actor.DurableLog"); // The manual teaches this name.
    DurableLog log = new DurableLog(context, blueprint, start, listener, deletion);
    Object behavior =
        EventSourcedBehavior.<Persist, Written, DurableState>apply(
                PersistenceId.ofUniqueId(blueprint.spec().persistenceId()),
                log.initial,
                (state, command) -> log.persist(command),
                log::onEvent)
            .withTagger(log::tagsOf)
            .withEventPublishing(false)
            .withJournalPluginId(settings.journalPluginId())
            .withSnapshotPluginId(settings.snapshotPluginId())
            .snapshotWhen((state, event, sequenceNumber) -> log.beginsSave(state))
            .receiveSignal(log.signalHandler());
    return (Behavior<Persist>) behavior;
  }

  /** Called after {@link #onEvent}. */
  private scala.collection.immutable.Set<String> tagsOf(Written event) {
    Set<String> tags = logStore.tags(changesVote(before, event), hasCommands(event.entries()));
    return tags.isEmpty() ? NO_TAGS : CollectionConverters.asScala(tags).<String>toSet();
  }

  /**
   * Tells whether the event must never be lost unnoticed: it changes the term, the vote or the
   * members, or it does not continue the log at its end. The loss of the latter would bring
   * replaced entries back, possibly with other members. A state machine with storage of its own may
   * also have applied their indexes, and the next start would then take them for committed.
   *
   * @param previous the state before the event, which is the empty state for a journal's first
   *     event; null if it is unknown
   */
  static boolean changesVote(@Nullable DurableState previous, Written event) {
    return previous == null
        || !event.hardState().equals(previous.hardState())
        || !event.previous().equals(previous.last())
        || !event.base().configuration().equals(previous.base().configuration())
        || hasConfiguration(event.entries());
  }

  private static boolean hasConfiguration(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      if (entry.kind() == EntryKind.CONFIGURATION) {
        return true;
      }
    }
    return false;
  }

  /**
   * Tells whether there are commands among the entries. All others are small: those that leaders
   * begin with, and configurations.
   */
  static boolean hasCommands(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      if (entry.kind() == EntryKind.COMMAND || entry.kind() == EntryKind.HOSTED) {
        return true;
      }
    }
    return false;
  }

  private Effect<Written, DurableState> persist(Persist command) {
    return Effect.<Written, DurableState>persist(command.event())
        .thenRun(
            state -> {
              deletion.reached(EventSourcedBehavior.lastSequenceNumber(context), state);
              command.onDurable().accept(state);
              return BoxedUnit.UNIT;
            });
  }

  /** Runs before the write when live: the log in memory is the core's then, and stays untouched. */
  private DurableState onEvent(DurableState state, Written event) {
    ended |= event.ended();
    if (ended) {
      return state;
    }
    if (recovering) {
      event.replayInto(logInto(state), Math.min(settings.core().tailBytes(), tails.share()));
    }
    before = state;
    DurableState next = state.after(event, EventSourcedBehavior.lastSequenceNumber(context));
    unsavedEvents++;
    unsavedBytes += next.writtenBytes() - state.writtenBytes();
    if (recovering) {
      start.read(event.entries().size(), next.writtenBytes() - state.writtenBytes());
    }
    return next;
  }

  /**
   * The log before the first event that is replayed: empty, or what a snapshot speaks of, whose
   * entries are on disk only.
   */
  private RaftLog logInto(DurableState state) {
    RaftLog log = replayed;
    if (log == null) {
      log = RaftLog.cold(state.base(), state.terms(), state.configurations());
      replayed = log;
    }
    return log;
  }

  private boolean beginsSave(DurableState state) {
    boolean due = isSnapshotDue(state) || isEarlySaveCheap(state);
    if (due) {
      unsavedEvents = 0;
      unsavedBytes = 0;
    }
    return due;
  }

  /** Many small events make a start slow, and among them one more write hardly counts. */
  private boolean isEarlySaveCheap(DurableState state) {
    return unsavedEvents >= EVENTS_BEFORE_EARLY_SAVE
        && unsavedBytes >= settings.snapshotEveryBytes() / EARLY_SAVES
        && unsavedBytes >= EARLY_SAVES * state.sequence().sizeBytes();
  }

  /**
   * Tells whether the last event crossed a multiple of the interval, or moved the base: events
   * before the base can only be deleted once a start needs no earlier state than this one.
   */
  private boolean isSnapshotDue(DurableState state) {
    DurableState previous = before;
    long interval = settings.snapshotEveryBytes();
    return previous != null
        && (deletion.takeWish()
            || state.writtenBytes() / interval != previous.writtenBytes() / interval
            || !state.base().equals(previous.base()));
  }

  private JavaPartialFunction<Tuple2<DurableState, Signal>, BoxedUnit> signalHandler() {
    return new JavaPartialFunction<>() {
      @Override
      public BoxedUnit apply(Tuple2<DurableState, Signal> pair, boolean isCheck) {
        Signal signal = pair._2();
        if (signal instanceof RecoveryCompleted) {
          if (!isCheck) {
            onRecoveryCompleted(pair._1());
          }
        } else if (signal instanceof SnapshotCompleted completed) {
          if (!isCheck) {
            deletion.stateSaved(completed.getSnapshotMetadata().sequenceNr(), pair._1());
          }
        } else if (signal instanceof SnapshotFailed failed) {
          if (!isCheck) {
            listener.stateNotSaved(failed.getFailure());
          }
        } else if (signal instanceof RecoveryFailed failed) {
          listener.failing(failed.getFailure());
        } else if (PersistFailures.causeIn(signal).isPresent()) {
          PersistFailures.causeIn(signal).ifPresent(listener::failing);
        } else {
          throw noMatch(); // Pekko then does what it does by default
        }
        return BoxedUnit.UNIT;
      }
    };
  }

  @SuppressWarnings("ReferenceEquality") // the very object: nothing was read that replaced it
  private void onRecoveryCompleted(DurableState state) {
    if (ended) {
      listener.removed();
      return;
    }
    long events = EventSourcedBehavior.lastSequenceNumber(context);
    if (events == 0 && hadJournal) {
      throw new LogDamaged("it is empty, but was not when its node started");
    } else if (state == initial && events > 0) {
      throw new LogDamaged(
          "it has had "
              + events
              + " events, and all are gone: an empty log in its place is no new one");
    }
    recovering = false;
    RaftLog log = logInto(state);
    replayed = null; // the core owns it now
    start.recovered();
    deletion.reached(events, state);
    listener.recovered(state, log, events == 0);
  }
}
