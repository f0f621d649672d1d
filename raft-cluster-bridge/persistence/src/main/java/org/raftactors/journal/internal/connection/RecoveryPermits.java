package org.raftactors.journal.internal.connection;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * Enforces Pekko's limit on concurrent recoveries, for all journals of one actor system. An entity
 * holds a permit until it has handled its replayed events, so the limit bounds those events.
 *
 * <p>Unlike with Pekko's own count, an entity lends its permit to other entities until its first
 * read is answered. Otherwise the entities of partitions without a leader would soon hold all
 * permits. The answer waits until the entity has a permit again.
 *
 * <p>Thread-safe. The queues hold one element for each recovery that waits.
 *
 * <p>The node's replicas and the stores of Cluster Sharding's remembered entities need no permit.
 * An entity that has loaded a snapshot from another plugin does not lend its permit. In each
 * process, eight entities of a partition read at once, and the deadline of a read counts only from
 * when it has left its queue.
 */
public final class RecoveryPermits implements Extension {

  static final String LIMIT = "pekko.persistence.max-concurrent-recoveries";

  private static final class Id extends AbstractExtensionId<RecoveryPermits> {
    static final Id INSTANCE = new Id();

    @Override
    public RecoveryPermits createExtension(ExtendedActorSystem system) {
      return new RecoveryPermits(
          system.settings().config().getInt(LIMIT), OwnActors.executor(system));
    }
  }

  private final int limit;
  private final Executor executor;
  private final Set<Object> holders = new HashSet<>();
  private final Map<Object, Runnable> applicants = new LinkedHashMap<>();
  private final Queue<CompletableFuture<Done>> lenders = new ArrayDeque<>();
  private long lent;

  private RecoveryPermits(int limit, Executor executor) {
    this.limit = limit;
    this.executor = executor;
  }

  public static RecoveryPermits of(ClassicActorSystemProvider system) {
    return Id.INSTANCE.get(system);
  }

  /** Asks for a permit. The grant runs under this object's lock, and may only send a message. */
  public synchronized void request(Object entity, Runnable grant) {
    holders.remove(entity);
    applicants.put(entity, grant);
    passOn();
  }

  /** Takes back the permit or the request of an entity, if it has any. */
  public synchronized void release(Object entity) {
    holders.remove(entity);
    applicants.remove(entity);
    passOn();
  }

  /** Lends the permit of an entity, which must {@linkplain #takeBack take it back}. */
  synchronized void lend() {
    lent++;
    passOn();
  }

  /** Completes when a lent permit is back. Lenders are served before applicants. */
  synchronized CompletionStage<Done> takeBack() {
    if (holders.size() - lent < limit) {
      lent--;
      return CompletableFuture.completedStage(Done.done());
    }
    CompletableFuture<Done> back = new CompletableFuture<>();
    lenders.add(back);
    return back;
  }

  /** Gives the number of recoveries that wait for a permit. */
  synchronized long waiting() {
    return (long) applicants.size() + lenders.size();
  }

  private void passOn() {
    while (holders.size() - lent < limit && !lenders.isEmpty()) {
      CompletableFuture<Done> back = lenders.remove();
      lent--;
      executor.execute(() -> back.complete(Done.done()));
    }
    while (holders.size() - lent < limit && !applicants.isEmpty()) {
      var next = applicants.entrySet().iterator().next();
      Runnable grant = next.getValue();
      holders.add(next.getKey());
      applicants.remove(next.getKey());
      grant.run();
    }
  }
}
