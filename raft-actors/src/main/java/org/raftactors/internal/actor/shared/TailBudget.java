package org.raftactors.internal.actor.shared;

import com.typesafe.config.ConfigException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;

/**
 * The memory that the replicas of an actor system have for the tails of their logs: an equal share
 * for each, so that a thousand partitions take no more of it than one. Configured by {@code
 * raft-actors.tails}. Thread-safe; a share that shrinks is heeded at the replica's next message.
 */
public final class TailBudget implements Extension {

  private static final class Id extends ExtensionId<TailBudget> {
    @Override
    public TailBudget createExtension(ActorSystem<?> system) {
      return new TailBudget(MemoryPlan.get(system).check().share(HeapUse.TAILS).size());
    }
  }

  private static final Id ID = new Id();
  private static final long LEAST_SHARE = 64 << 10;

  private final long memory;
  private int replicas;
  private volatile long share;

  private TailBudget(long memory) {
    this.memory = memory;
    this.share = memory;
  }

  /**
   * The tails in an actor system.
   *
   * @param system the actor system
   * @return always the same
   * @throws ConfigException naming the key that is wrong
   */
  public static TailBudget get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** {@return bytes that each replica may keep} */
  public long share() {
    return share;
  }

  public synchronized void join() {
    replicas++;
    divide();
  }

  /** Gives back the share of one replica that has joined. */
  public synchronized void leave() {
    replicas--;
    divide();
  }

  private void divide() {
    share = Math.max(LEAST_SHARE, memory / Math.max(1, replicas));
  }
}
