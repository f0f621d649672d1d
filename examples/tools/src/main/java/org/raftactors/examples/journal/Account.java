package org.raftactors.examples.journal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.SnapshotCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/** An entity whose state shows whether it has recovered exactly the events that it persisted. */
final class Account extends EventSourcedBehavior<Account.Append, Account.Booked, History> {

  static final EntityTypeKey<Append> TYPE = EntityTypeKey.create(Append.class, "Account");

  /** What {@link AccountSerializer} serializes. */
  interface Wire {}

  /**
   * Persists {@code count} events of {@code bytes} bytes if the account has exactly {@code after}
   * events, so a late request does no harm. The answer is the history in either case. A count of 0
   * only reads. With {@code deletes}, the account then takes a snapshot and deletes its events.
   */
  record Append(
      long after, long token, int count, int bytes, boolean deletes, ActorRef<History> replyTo)
      implements Wire {}

  /**
   * An event. It has the hash of the history that it ends, and bytes that follow from its token.
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Booked(long token, long hash, boolean deletes, byte[] filling) implements Wire {

    static byte[] filling(long token, int bytes) {
      byte[] filling = new byte[bytes];
      new SplittableRandom(token).nextBytes(filling);
      return filling;
    }

    /** Returns another token if the bytes were changed, so that no history fits any more. */
    long checkedToken() {
      return Arrays.equals(filling, filling(token, filling.length)) ? token : ~token;
    }
  }

  private final AccountKind kind;
  private final ActorSystem<?> system;

  Account(String id, ActorSystem<?> system) {
    super(
        PersistenceId.of(TYPE.name(), id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2));
    this.kind = AccountKind.of(id);
    this.system = system;
  }

  @Override
  public History emptyState() {
    return History.EMPTY;
  }

  @Override
  public CommandHandler<Append, Booked, History> commandHandler() {
    return this::append;
  }

  private Effect<Booked, History> append(History history, Append append) {
    if (append.count() == 0 || append.after() != history.events()) {
      return Effect().reply(append.replyTo(), history);
    }
    List<Booked> events = new ArrayList<>();
    History next = history;
    for (int i = 0; i < append.count(); i++) {
      long token = append.token() + i;
      next = next.with(token, 1);
      events.add(
          new Booked(token, next.hash(), append.deletes(), Booked.filling(token, append.bytes())));
    }
    return Effect().persist(events).thenReply(append.replyTo(), persisted -> persisted);
  }

  @Override
  public EventHandler<History, Booked> eventHandler() {
    return (history, event) -> history.with(event.checkedToken(), 1);
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return kind.retained() == 0
        ? RetentionCriteria.disabled()
        : RetentionCriteria.snapshotEvery(kind.retained(), 1).withDeleteEventsOnSnapshot();
  }

  @Override
  public boolean shouldSnapshot(History history, Booked event, long sequenceNr) {
    return event.deletes();
  }

  @Override
  public SignalHandler<History> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(SnapshotCompleted.class, (history, saved) -> deleteUpTo(saved))
        .build();
  }

  /** A typed entity deletes events only by retention, so a classic actor does it on request. */
  private void deleteUpTo(SnapshotCompleted saved) {
    if (kind == AccountKind.PLAIN) {
      String id = persistenceId().id();
      long upTo = saved.metadata().sequenceNr();
      ((ExtendedActorSystem) Adapter.toClassic(system))
          .systemActorOf(
              Props.create(Deletion.class, () -> new Deletion(id, upTo)),
              "deletion-" + UUID.randomUUID());
    }
  }

  private static final class Deletion extends AbstractPersistentActor {
    private final String id;
    private final long upTo;

    Deletion(String id, long upTo) {
      this.id = id;
      this.upTo = upTo;
    }

    @Override
    public String persistenceId() {
      return id;
    }

    @Override
    public Recovery recovery() {
      return Recovery.none();
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().match(RecoveryCompleted.class, done -> deleteMessages(upTo)).build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(DeleteMessagesSuccess.class, done -> getContext().stop(getSelf()))
          .match(DeleteMessagesFailure.class, failed -> getContext().stop(getSelf()))
          .build();
    }
  }
}
