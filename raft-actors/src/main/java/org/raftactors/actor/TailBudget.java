package org.raftactors.actor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.process.ProcessEnvironment;
import org.raftactors.settings.SettingsReader;

/**
 * The memory that the replicas of an actor system have for the tails of their logs: an equal share
 * for each, so that a thousand partitions take no more of it than one. Configured by {@code
 * raft-actors.tails}. Thread-safe; a share that shrinks is heeded at the replica's next message.
 */
public final class TailBudget implements Extension {

  private static final class Id extends ExtensionId<TailBudget> {
    @Override
    public TailBudget createExtension(ActorSystem<?> system) {
      return new TailBudget(
          system.settings().config(), ProcessEnvironment.of(system).maxHeapBytes());
    }
  }

  private static final Id ID = new Id();
  private static final String PATH = "raft-actors.tails";
  private static final long LEAST_SHARE = 64 << 10;
  private static final int PART_OF_HEAP = 8;

  private final long memory;
  private int replicas;
  private volatile long share;

  private TailBudget(Config config, long heapBytes) {
    long auto = heapBytes / PART_OF_HEAP;
    this.memory = SettingsReader.ofExtension(config, PATH).sizeOrAuto("memory", LEAST_SHARE, auto);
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
  long share() {
    return share;
  }

  synchronized void join() {
    replicas++;
    divide();
  }

  /** Gives back the share of one replica that has joined. */
  synchronized void leave() {
    replicas--;
    divide();
  }

  private void divide() {
    share = Math.max(LEAST_SHARE, memory / Math.max(1, replicas));
  }
}
