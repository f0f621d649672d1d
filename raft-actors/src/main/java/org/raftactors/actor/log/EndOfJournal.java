package org.raftactors.actor.log;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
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
import org.raftactors.core.write.Written;
import org.raftactors.pekko.PersistFailures;
import org.raftactors.process.ProcessEnvironment;

/**
 * Writes {@link Written#END} behind all that stands in a journal, whatever that is, and stops. A
 * crash leaves the journal with that event or without it.
 */
public final class EndOfJournal extends EventSourcedBehavior<EndOfJournal.Write, Written, Long> {

  /** The only command. */
  enum Write {
    NOW
  }

  private final ActorContext<Write> context;
  private final PartitionSettings settings;
  private final Set<String> tags;
  private final CompletableFuture<Long> written;

  private EndOfJournal(
      ActorContext<Write> context,
      PartitionSettings settings,
      String persistenceId,
      Set<String> tags,
      CompletableFuture<Long> written) {
    super(PersistenceId.ofUniqueId(persistenceId));
    this.context = context;
    this.settings = settings;
    this.tags = tags;
    this.written = written;
  }

  /**
   * Writes it.
   *
   * @param tags of the event
   * @return the sequence number of the event, once it is durable
   */
  public static CompletionStage<Long> write(
      ActorSystem<?> system, PartitionSettings settings, String persistenceId, Set<String> tags) {
    CompletableFuture<Long> written = new CompletableFuture<>();
    Behavior<Write> writer =
        Behaviors.setup(
            context -> new EndOfJournal(context, settings, persistenceId, tags, written));
    system.systemActorOf(
        writer, "raft-end-" + ProcessEnvironment.of(system).nextNumber(), Props.empty());
    return written;
  }

  /** Only the number of the last event is asked for: nothing has to be readable. */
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
  public Set<String> tagsFor(Written event) {
    return tags;
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<Write, Written, Long> commandHandler() {
    return (state, command) -> Effect().persist(Written.END).thenRun(written::complete).thenStop();
  }

  @Override
  public EventHandler<Long, Written> eventHandler() {
    return (state, event) -> lastSequenceNumber(context);
  }

  @Override
  public SignalHandler<Long> signalHandler() {
    return newSignalHandlerBuilder()
        // Pekko tries the handlers in reverse order, so the most general must come first.
        .onSignal(
            Signal.class,
            (state, other) ->
                PersistFailures.causeIn(other).ifPresent(written::completeExceptionally))
        // Not before: the first command that waits for that would be told the number before its
        // own.
        .onSignal(RecoveryCompleted.instance(), state -> context.getSelf().tell(Write.NOW))
        .onSignal(
            RecoveryFailed.class,
            (state, failed) -> written.completeExceptionally(failed.getFailure()))
        .onSignal(
            PostStop.class,
            (state, stopped) ->
                written.completeExceptionally(
                    new IllegalStateException("stopped before the end was written")))
        .build();
  }
}
