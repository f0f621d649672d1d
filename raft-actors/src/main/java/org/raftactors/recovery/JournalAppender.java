package org.raftactors.recovery;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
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
import org.raftactors.core.Effect;
import org.raftactors.pekko.PersistFailures;
import org.raftactors.process.ProcessEnvironment;

/**
 * Appends events to a journal that no actor runs on, for one thread that may block. Each event is
 * durable when its call returns; a crash leaves it written or not.
 */
public final class JournalAppender implements AutoCloseable {

  private sealed interface Request {}

  private record Append(Object event, CompletableFuture<Long> done) implements Request {}

  private record Stop() implements Request {}

  private final CompletableFuture<Long> opened = new CompletableFuture<>();
  private final CompletableFuture<Long> failed = new CompletableFuture<>();
  private final ProcessEnvironment process;
  private final String persistenceId;
  private final PartitionSettings settings;
  private final ActorRef<Request> actor;

  /**
   * Opens a journal.
   *
   * @param system actor system of the journal
   * @param settings names the plugins
   * @param persistenceId of the events
   */
  public JournalAppender(ActorSystem<?> system, PartitionSettings settings, String persistenceId) {
    this.process = ProcessEnvironment.of(system);
    this.persistenceId = persistenceId;
    this.settings = settings;
    this.actor =
        system.systemActorOf(
            Behaviors.<Request>setup(Writer::new),
            "raft-append-" + process.nextNumber(),
            Props.empty());
  }

  /**
   * Tells where the journal ended when it was opened.
   *
   * @return the sequence number of its last event then, 0 if it had none
   * @throws IOException if the journal fails
   */
  public long foundEvents() throws IOException {
    return await(opened);
  }

  /**
   * Appends an event.
   *
   * @param event of a type that has a serializer
   * @throws IOException if the journal fails; the event may be written or not
   */
  public void append(Object event) throws IOException {
    await(opened);
    CompletableFuture<Long> done = new CompletableFuture<>();
    actor.tell(new Append(event, done));
    await(done);
  }

  private long await(CompletableFuture<Long> answer) throws IOException {
    try {
      return process.join(answer.applyToEither(failed, number -> number));
    } catch (CompletionException e) {
      throw new IOException(
          "journal " + persistenceId + " cannot be written: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    actor.tell(new Stop());
  }

  private final class Writer extends EventSourcedBehavior<Request, Object, Long> {

    private final ActorContext<Request> context;

    Writer(ActorContext<Request> context) {
      super(PersistenceId.ofUniqueId(JournalAppender.this.persistenceId));
      this.context = context;
    }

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
    public Long emptyState() {
      return 0L;
    }

    @Override
    public CommandHandler<Request, Object, Long> commandHandler() {
      return (count, request) ->
          request instanceof Append append
              ? Effect().persist(append.event()).thenRun(append.done()::complete)
              : Effect().stop();
    }

    @Override
    public EventHandler<Long, Object> eventHandler() {
      return (count, event) -> count + 1;
    }

    @Override
    public SignalHandler<Long> signalHandler() {
      return newSignalHandlerBuilder()
          // Pekko tries the handlers in reverse order, so the most general must come first.
          .onSignal(
              Signal.class,
              (count, other) ->
                  PersistFailures.causeIn(other).ifPresent(failed::completeExceptionally))
          .onSignal(
              RecoveryCompleted.instance(), count -> opened.complete(lastSequenceNumber(context)))
          .onSignal(
              RecoveryFailed.class,
              (count, signal) -> failed.completeExceptionally(signal.getFailure()))
          .onSignal(
              PostStop.class,
              (count, signal) ->
                  failed.completeExceptionally(
                      new IllegalStateException("its writer has stopped, see the log")))
          .build();
    }
  }
}
