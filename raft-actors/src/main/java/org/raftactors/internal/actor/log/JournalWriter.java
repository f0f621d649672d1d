package org.raftactors.internal.actor.log;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.Recovery;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.raftactors.PartitionSettings;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.pekko.PersistFailures;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Appends events to a journal that no replica runs on, whatever it holds. A crash leaves each event
 * written or not.
 */
public final class JournalWriter {

  private sealed interface Request {}

  private record Append(Object event, CompletableFuture<Long> done) implements Request {}

  private record Stop() implements Request {}

  private final CompletableFuture<Long> opened = new CompletableFuture<>();
  private final CompletableFuture<Long> failed = new CompletableFuture<>();
  private final String persistenceId;
  private final PartitionSettings settings;
  private final Set<String> tags;
  private final ActorRef<Request> actor;

  /** Opens a journal, whose new events get the given tags. */
  public JournalWriter(
      ActorSystem<?> system, PartitionSettings settings, String persistenceId, Set<String> tags) {
    this.persistenceId = persistenceId;
    this.settings = settings;
    this.tags = tags;
    String name = "raft-append-" + ProcessEnvironment.of(system).nextNumber();
    this.actor = system.systemActorOf(Behaviors.<Request>setup(Writer::new), name, OwnActors.PROPS);
  }

  /** Returns the sequence number at which the journal ended when it was opened. */
  public CompletableFuture<Long> foundEvents() {
    return unlessFailed(opened);
  }

  /** Returns the event's sequence number once it is durable. Await it before the next call. */
  public CompletableFuture<Long> append(Object event) {
    // A command that waited for the recovery would be told the number before its own.
    return foundEvents()
        .thenCompose(
            found -> {
              CompletableFuture<Long> done = new CompletableFuture<>();
              actor.tell(new Append(event, done));
              return unlessFailed(done);
            });
  }

  /** Appends {@link Written#END}, and then stops. */
  public CompletableFuture<Long> end() {
    return append(Written.END).whenComplete((number, failure) -> stop());
  }

  public void stop() {
    actor.tell(new Stop());
  }

  private CompletableFuture<Long> unlessFailed(CompletableFuture<Long> answer) {
    return answer.applyToEither(failed, number -> number);
  }

  private final class Writer extends EventSourcedBehavior<Request, Object, Long> {

    private final ActorContext<Request> context;

    Writer(ActorContext<Request> context) {
      super(PersistenceId.ofUniqueId(JournalWriter.this.persistenceId));
      this.context = context;
    }

    /** Only the number of the last event is needed, so nothing has to be readable. */
    @Override
    public Recovery recovery() {
      return Recovery.disabled();
    }

    @Override
    public String journalPluginId() {
      return settings.journalPluginId();
    }

    @Override
    public String snapshotPluginId() {
      return settings.snapshotPluginId();
    }

    @Override
    public Set<String> tagsFor(Object event) {
      return tags;
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public CommandHandler<Request, Object, Long> commandHandler() {
      return (last, request) ->
          request instanceof Append append
              ? Effect().persist(append.event()).thenRun(append.done()::complete)
              : Effect().stop();
    }

    @Override
    public EventHandler<Long, Object> eventHandler() {
      return (last, event) -> lastSequenceNumber(context);
    }

    @Override
    public SignalHandler<Long> signalHandler() {
      return newSignalHandlerBuilder()
          // Pekko tries the handlers in reverse order, so the most general must come first.
          .onSignal(
              Signal.class,
              (last, other) ->
                  PersistFailures.causeIn(other).ifPresent(failed::completeExceptionally))
          .onSignal(
              RecoveryCompleted.instance(), last -> opened.complete(lastSequenceNumber(context)))
          .onSignal(
              RecoveryFailed.class,
              (last, signal) -> failed.completeExceptionally(signal.getFailure()))
          .onSignal(
              PostStop.class,
              (last, signal) ->
                  failed.completeExceptionally(
                      new IllegalStateException("its writer has stopped, see the log")))
          .build();
    }
  }
}
