package org.raftactors.journal.connection;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Enforces Pekko's limit on concurrent recoveries, for all journals of one actor system. An entity
 * holds a permit until it has handled its replayed events, so the limit bounds those events.
 *
 * <p>Unlike with Pekko's own count, an entity lends its permit to other entities while its first
 * read waits in the line of a busy partition. Otherwise the entities of one partition without a
 * leader would soon hold all permits. Such an entity has read nothing, so it takes no memory.
 *
 * <p>Thread-safe. The queues hold one element for each recovery or read that waits.
 */
final class RecoveryPermits implements Extension {

  static final String LIMIT = "pekko.persistence.max-concurrent-recoveries";

  private static final class Id extends AbstractExtensionId<RecoveryPermits> {
    static final Id INSTANCE = new Id();

    @Override
    public RecoveryPermits createExtension(ExtendedActorSystem system) {
      return new RecoveryPermits(system.settings().config().getInt(LIMIT), system.dispatcher());
    }
  }

  /** The first reads for one partition. */
  private static final class Line {
    final Queue<Runnable> waiting = new ArrayDeque<>(0);
    final int atOnce;
    int running;

    Line(int atOnce) {
      this.atOnce = atOnce;
    }
  }

  private final int limit;
  private final Executor executor;
  private final Set<Object> holders = new HashSet<>();
  private final Map<Object, Runnable> applicants = new LinkedHashMap<>();
  private final Map<Object, Line> lines = new HashMap<>();

  /** The lines whose next read lacks only a permit, in the order in which they get permits. */
  private final Set<Line> ready = new LinkedHashSet<>();

  private long lent;

  private RecoveryPermits(int limit, Executor executor) {
    this.limit = limit;
    this.executor = executor;
  }

  static RecoveryPermits of(ClassicActorSystemProvider system) {
    return Id.INSTANCE.get(system);
  }

  /** Asks for a permit. The grant runs under this object's lock, and may only send a message. */
  synchronized void request(Object entity, Runnable grant) {
    holders.remove(entity);
    applicants.put(entity, grant);
    passOn();
  }

  /** Takes back the permit or the request of an entity, if it has any. */
  synchronized void release(Object entity) {
    holders.remove(entity);
    applicants.remove(entity);
    passOn();
  }

  /** Runs the first read of a recovery, once fewer than {@code atOnce} run for its partition. */
  <T> CompletionStage<T> firstRead(
      Object partition, int atOnce, Supplier<? extends CompletionStage<T>> read) {
    CompletableFuture<Line> turn = new CompletableFuture<>();
    synchronized (this) {
      Line line = lines.computeIfAbsent(partition, absent -> new Line(atOnce));
      if (line.running < atOnce && line.waiting.isEmpty()) {
        line.running++;
        turn.complete(line);
      } else {
        line.waiting.add(() -> turn.complete(line));
        lent++;
        passOn();
      }
    }
    return turn.<T>thenCompose(line -> read.get())
        .whenComplete((value, failure) -> leave(partition, turn.join()));
  }

  /** Gives the number of recoveries that wait for a permit, or in the line of a partition. */
  synchronized long waiting() {
    return applicants.size() + lent;
  }

  private synchronized void leave(Object partition, Line line) {
    line.running--;
    if (!line.waiting.isEmpty()) {
      ready.add(line);
      passOn();
    } else if (line.running == 0) {
      lines.remove(partition);
    }
  }

  private void passOn() {
    while (holders.size() - lent < limit && !ready.isEmpty()) {
      Line line = ready.iterator().next();
      ready.remove(line);
      Runnable read = line.waiting.remove();
      lent--;
      if (++line.running < line.atOnce && !line.waiting.isEmpty()) {
        ready.add(line);
      }
      executor.execute(read);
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
