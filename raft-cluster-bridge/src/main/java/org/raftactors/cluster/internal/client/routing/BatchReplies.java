package org.raftactors.cluster.internal.client.routing;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.WrongGeneration;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.network.remoting.BatchFences;
import org.raftactors.internal.support.pekko.DivertedRef;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ExactlyOnceResult;

/**
 * Receiver of the answers to the batches of an actor system's clients: an ask, whose promise is for
 * one answer, does not do for a batch, which is answered as its outcomes become known. One actor
 * for all clients; it passes on and never waits. Thread-safe. An id is used once in the life of the
 * actor system, so an answer that comes late finds nobody.
 */
public final class BatchReplies implements Extension {

  private static final class Id extends ExtensionId<BatchReplies> {
    @Override
    public BatchReplies createExtension(ActorSystem<?> system) {
      return new BatchReplies(system);
    }
  }

  private static final Id ID = new Id();

  private record Awaited(int requests, Consumer<BatchResults> answered) {}

  private final Map<Long, Awaited> open = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private final AtomicInteger lastLane = new AtomicInteger();
  private final ActorRef<Object> actor;
  private final ActorRef<Object> direct;
  private volatile Consumer<WrongGeneration> refusals = any -> {};

  private BatchReplies(ActorSystem<?> system) {
    this.actor =
        system.systemActorOf(
            Behaviors.supervise(Behaviors.<Object>receiveMessage(this::passOn))
                .onFailure(SupervisorStrategy.resume()), // one answer is lost, not all
            BatchFences.REPLIES,
            OwnActors.PROPS);
    this.direct = new DivertedRef<>(actor, this::take);
    ClientLinks.get(system).bypass(actor, this::take);
  }

  private Behavior<Object> passOn(Object answer) {
    return take(answer) ? Behaviors.same() : Behaviors.unhandled();
  }

  /** Passes an answer on, on any thread. Returns false if it is no answer to a batch. */
  private boolean take(Object answer) {
    if (answer instanceof BatchResults some) {
      deliver(some);
    } else if (answer instanceof ExactlyOnceResult some) {
      deliver(new BatchResults(some.batch(), some.first(), some.results()));
    } else if (answer instanceof WrongGeneration all) {
      refused(all);
      Awaited batch = open.get(all.batch());
      if (batch != null) {
        deliver(
            new BatchResults(
                all.batch(), 0, Collections.nCopies(batch.requests(), Rejections.RESHAPING)));
      }
    } else {
      return false;
    }
    return true;
  }

  private void deliver(BatchResults results) {
    Awaited batch = open.get(results.batch());
    if (batch == null) {
      return;
    }
    int count = results.results().size();
    // A replica rejects either all requests of a message for its generation, or none.
    batch
        .answered()
        .accept(
            count > 0 && Rejections.isForOldMap(results.results().get(0))
                ? new BatchResults(
                    results.batch(),
                    results.first(),
                    Collections.nCopies(count, Rejections.RESHAPING))
                : results);
  }

  /**
   * That of an actor system; made with the first call, which must come before the system stops.
   *
   * @param system the actor system
   * @return always the same
   */
  public static BatchReplies get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Names who learns of requests that were refused for their generation.
   *
   * @param listener must be quick
   */
  public void tellRefusalsTo(Consumer<WrongGeneration> listener) {
    refusals = listener;
  }

  public void refused(WrongGeneration answer) {
    refusals.accept(answer);
  }

  /** Returns the address for a replica's answers. Those of this node need no mailbox. */
  public <A> ActorRef<A> actorFor(ActorRef<?> replica) {
    return (replica.path().address().hasLocalScope() ? direct : actor).narrow();
  }

  /** Returns the address for the answers to one batch, which tells whether it may still leave. */
  public <A> ActorRef<A> actorFor(long id, BooleanSupplier isInTime) {
    BooleanSupplier waits = () -> (id == 0 || open.containsKey(id)) && isInTime.getAsBoolean();
    return new DivertedRef<>(actor, this::take, waits).narrow();
  }

  /** Returns the {@linkplain BatchFences lane} for a new pipeline. */
  public int newLane() {
    return lastLane.incrementAndGet();
  }

  /**
   * Begins to wait.
   *
   * @param marks for the id, from {@link BatchFences#marks}; 0 for requests that need no order
   * @param requests number of requests in the batch
   * @param answered gets each answer until {@link #forget}; must be quick
   * @return the id of the batch that it is for
   */
  public long await(long marks, int requests, Consumer<BatchResults> answered) {
    long id = marks | lastId.incrementAndGet();
    open.put(id, new Awaited(requests, answered));
    return id;
  }

  public void forget(long id) {
    open.remove(id);
  }
}
