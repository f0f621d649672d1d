package org.raftactors.persistence.rocksdb.internal.pekko;

import com.typesafe.config.Config;
import java.util.Optional;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.Cell;
import org.apache.pekko.actor.RepointableActorRef;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageFailure;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageRejected;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageSuccess;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.collection.immutable.Seq;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;
import scala.util.Try;

/**
 * Lets a journal answer a typed actor's write of one event with one message, from the thread that
 * completes the write. Pekko would pass the outcome through several futures and a circuit breaker,
 * and would send a second message that typed actors ignore.
 */
public final class OneAnswer {

  /** A name, because this module also runs without Pekko's typed actors on the class path. */
  private static final String TYPED_ACTOR =
      "org.apache.pekko.actor.typed.internal.adapter.ActorAdapter";

  private static final String ORDERS = "write-response-global-order";
  private static final String PUBLISHES = "pekko.persistence.publish-plugin-commands";

  private final AsyncWriteJournal journal;

  private OneAnswer(AsyncWriteJournal journal) {
    this.journal = journal;
  }

  /**
   * Changes the journal's behavior. Call it in the journal's constructor. It does nothing if the
   * settings ask for something that only Pekko's path does: ordered answers, a circuit breaker or
   * the publishing of commands.
   *
   * @param plugin the plugin's section of the configuration
   */
  public static void install(AsyncWriteJournal journal, Config plugin) {
    Config all = journal.context().system().settings().config();
    if (plugin.hasPath(ORDERS)
        && !plugin.getBoolean(ORDERS)
        && plugin.getDuration("circuit-breaker.call-timeout").isZero()
        && plugin.getInt("circuit-breaker.max-failures") == Integer.MAX_VALUE
        && !(all.hasPath(PUBLISHES) && all.getBoolean(PUBLISHES))) {
      var writes =
          ReceiveBuilder.create()
              .match(WriteMessages.class, OneAnswer::needsOneAnswer, new OneAnswer(journal)::write)
              .build();
      journal.context().become(writes.onMessage().orElse(journal.receive()));
    }
  }

  private static boolean needsOneAnswer(WriteMessages request) {
    return request.messages().size() == 1
        && request.messages().head() instanceof AtomicWrite write
        && write.size() == 1
        && isTyped(request.persistentActor());
  }

  private static boolean isTyped(ActorRef actor) {
    Actor instance =
        actor instanceof ActorRefWithCell local && cellOf(local) instanceof ActorCell cell
            ? cell.actor()
            : null;
    return instance != null && instance.getClass().getName().equals(TYPED_ACTOR);
  }

  /** A top-level actor already runs while its {@code underlying} cell is still a placeholder. */
  private static Cell cellOf(ActorRefWithCell actor) {
    return actor instanceof RepointableActorRef topLevel ? topLevel.lookup() : actor.underlying();
  }

  private void write(WriteMessages request) {
    PersistentRepr event = ((AtomicWrite) request.messages().head()).payload().head();
    ActorRef writer = request.persistentActor();
    int instance = request.actorInstanceId();
    Try<Seq<AtomicWrite>> adapted =
        Try.apply(() -> journal.preparePersistentBatch(request.messages()));
    if (adapted.isFailure()) {
      writer.tell(
          new WriteMessageRejected(event, adapted.failed().get(), instance), event.sender());
      return;
    }
    start(adapted.get())
        .onComplete(
            outcome -> {
              writer.tell(answer(outcome, event, instance), event.sender());
              return BoxedUnit.UNIT;
            },
            ExecutionContext.parasitic$.MODULE$);
  }

  /** As on Pekko's path, an error that is not fatal fails only this write, and not the journal. */
  private Future<Iterable<Optional<Exception>>> start(Seq<AtomicWrite> writes) {
    Try<Future<Iterable<Optional<Exception>>>> started =
        Try.apply(() -> journal.doAsyncWriteMessages(CollectionConverters.asJava(writes)));
    return started.isSuccess() ? started.get() : Futures.failed(started.failed().get());
  }

  private static Object answer(
      Try<Iterable<Optional<Exception>>> outcome, PersistentRepr event, int instance) {
    if (outcome.isFailure()) {
      return new WriteMessageFailure(event, outcome.failed().get(), instance);
    }
    for (Optional<Exception> rejection : outcome.get()) {
      if (rejection.isPresent()) {
        return new WriteMessageRejected(event, rejection.get(), instance);
      }
    }
    return new WriteMessageSuccess(event, instance);
  }
}
