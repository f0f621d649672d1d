package org.raftactors.internal.actor.machine;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.core.once.ResultMemory;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;

/**
 * The memory that the replicas of an actor system have for the results of requests that may be sent
 * again. A replica may use what the others leave, and an equal share in any case. Thread-safe;
 * nothing is durable.
 */
public final class ResultBudget implements Extension {

  private static final class Id extends ExtensionId<ResultBudget> {
    @Override
    public ResultBudget createExtension(ActorSystem<?> system) {
      return new ResultBudget(MemoryPlan.share(system, HeapUse.KEPT_RESULTS));
    }
  }

  private static final Id ID = new Id();

  private final long memory;
  private final AtomicInteger replicas = new AtomicInteger();
  private final HeapShare heap;

  private ResultBudget(HeapShare heap) {
    this.heap = heap;
    this.memory = heap.size();
  }

  public static ResultBudget get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  Share join() {
    replicas.incrementAndGet();
    return new Share();
  }

  /** The part of one replica. Thread-safe. */
  final class Share implements ResultMemory {
    private long heldBytes;
    private boolean left;

    @Override
    public synchronized long allowance() {
      return Math.max(memory / Math.max(1, replicas.get()), memory - (heap.used() - heldBytes));
    }

    @Override
    public synchronized void hold(long bytes) {
      if (bytes != heldBytes && !left) {
        heap.add(bytes - heldBytes);
        heldBytes = bytes;
      }
    }

    /** Gives all back for good. Called once. */
    synchronized void leave() {
      hold(0);
      left = true;
      replicas.decrementAndGet();
    }
  }
}
