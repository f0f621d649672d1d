package org.raftactors.journal.testing;

import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotFailure;
import org.apache.pekko.persistence.DeleteSnapshotSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import scala.Option;

/**
 * One instance of a classic persistent actor on the default plugins. Its state is the list of its
 * events, after the snapshot if it has recovered from any. Each call gives the state afterwards.
 */
public final class Entity {

  private record Call(
      BiConsumer<Persistent, CompletableFuture<List<Object>>> action,
      CompletableFuture<List<Object>> result) {}

  private final CompletableFuture<List<Object>> end = new CompletableFuture<>();
  private final AtomicLong recoveredNumber = new AtomicLong();
  private final ActorRef actor;

  /** Starts an instance, which begins to recover. */
  public Entity(ClassicActorSystemProvider system, String id) {
    this(system, id, Recovery.create());
  }

  /** Starts an instance whose recovery has bounds. */
  public Entity(ClassicActorSystemProvider system, String id, Recovery recovery) {
    var extended = (ExtendedActorSystem) system.classicSystem();
    Props props =
        Props.create(Persistent.class, () -> new Persistent(id, recovery, end, recoveredNumber))
            .withDeploy(Deploy.local());
    actor =
        extended.systemActorOf(
            props, "entity" + extended.provider().tempPath().name().substring(1));
  }

  /** Recovers a new instance, stops it, and gives its state. */
  public static List<Object> recover(ClassicActorSystemProvider system, String id) {
    Entity entity = new Entity(system, id);
    List<Object> state = await(entity.state());
    entity.stop();
    return state;
  }

  /** Gives the state after the recovery and the earlier writes. */
  public CompletionStage<List<Object>> state() {
    return call((self, result) -> self.defer("", done -> self.answer(result)));
  }

  /** Persists events atomically. An event may be {@link Tagged}. */
  public CompletionStage<List<Object>> persist(Object... events) {
    return call(
        (self, result) -> {
          self.persistAll(List.of(events), self::add);
          self.defer("", done -> self.answer(result));
        });
  }

  /** Persists each event as an atomic write of its own, all in one batch. */
  public CompletionStage<List<Object>> persistEach(List<?> events) {
    return call(
        (self, result) -> {
          events.forEach(event -> self.persistAsync((Object) event, self::add));
          self.deferAsync("", done -> self.answer(result));
        });
  }

  /** Saves a value as the snapshot at the current sequence number. */
  public CompletionStage<List<Object>> snapshot(Object value) {
    return call(
        (self, result) -> {
          self.waiting.add(result);
          self.saveSnapshot(value);
        });
  }

  /** Deletes the events up to a sequence number. */
  public CompletionStage<List<Object>> deleteTo(long number) {
    return call(
        (self, result) -> {
          self.waiting.add(result);
          self.deleteMessages(number);
        });
  }

  /** Deletes the snapshots up to a sequence number. */
  public CompletionStage<List<Object>> deleteSnapshotsTo(long number) {
    return call(
        (self, result) -> {
          self.waiting.add(result);
          self.deleteSnapshots(SnapshotSelectionCriteria.create(number, Long.MAX_VALUE));
        });
  }

  /** Deletes the snapshot of a sequence number. */
  public CompletionStage<List<Object>> deleteSnapshotAt(long number) {
    return call(
        (self, result) -> {
          self.waiting.add(result);
          self.deleteSnapshot(number);
        });
  }

  /** Gives the highest sequence number that the recovery has found, once it has ended. */
  public long recoveredNumber() {
    return recoveredNumber.get();
  }

  /** Stops the instance, without waiting. */
  public void stop() {
    actor.tell(PoisonPill.getInstance(), ActorRef.noSender());
  }

  private CompletionStage<List<Object>> call(
      BiConsumer<Persistent, CompletableFuture<List<Object>>> action) {
    CompletableFuture<List<Object>> result = new CompletableFuture<>();
    var unused = end.whenComplete((never, failure) -> result.completeExceptionally(failure));
    actor.tell(new Call(action, result), ActorRef.noSender());
    return result;
  }

  private static final class Persistent extends AbstractPersistentActor {
    private final String id;
    private final Recovery recovery;
    private final CompletableFuture<?> end;
    private final AtomicLong recoveredNumber;
    private final List<Object> state = new ArrayList<>();
    private final Queue<CompletableFuture<List<Object>>> waiting = new ArrayDeque<>();

    Persistent(String id, Recovery recovery, CompletableFuture<?> end, AtomicLong recoveredNumber) {
      this.recovery = recovery;
      this.recoveredNumber = recoveredNumber;
      this.id = id;
      this.end = end;
    }

    @Override
    public String persistenceId() {
      return id;
    }

    @Override
    public Recovery recovery() {
      return recovery;
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(SnapshotOffer.class, offer -> state.add(offer.snapshot()))
          .match(RecoveryCompleted.class, completed -> recoveredNumber.set(lastSequenceNr()))
          .matchAny(this::add)
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Call.class, call -> call.action.accept(this, call.result))
          .match(SaveSnapshotSuccess.class, done -> answer(waiting.remove()))
          .match(DeleteMessagesSuccess.class, done -> answer(waiting.remove()))
          .match(DeleteSnapshotSuccess.class, done -> answer(waiting.remove()))
          .match(
              DeleteSnapshotFailure.class, no -> waiting.remove().completeExceptionally(no.cause()))
          .match(DeleteSnapshotsSuccess.class, done -> answer(waiting.remove()))
          .match(
              DeleteSnapshotsFailure.class,
              no -> waiting.remove().completeExceptionally(no.cause()))
          .match(
              SaveSnapshotFailure.class, no -> waiting.remove().completeExceptionally(no.cause()))
          .match(
              DeleteMessagesFailure.class, no -> waiting.remove().completeExceptionally(no.cause()))
          .build();
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long number) {
      end.completeExceptionally(cause);
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long number) {
      end.completeExceptionally(new AssertionError("the journal has rejected an event", cause));
    }

    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
      end.completeExceptionally(cause);
    }

    void add(Object event) {
      state.add(event instanceof Tagged tagged ? tagged.payload() : event);
    }

    void answer(CompletableFuture<List<Object>> result) {
      result.complete(List.copyOf(state));
    }
  }
}
