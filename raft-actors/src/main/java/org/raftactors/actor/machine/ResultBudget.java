package org.raftactors.actor.machine;

import com.typesafe.config.Config;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.core.hosted.ResultMemory;
import org.raftactors.process.ProcessEnvironment;
import org.raftactors.settings.SettingsReader;

/**
 * The memory that the replicas of an actor system have for the results of requests that may be sent
 * again. A replica may use what the others leave, and an equal share in any case. Thread-safe;
 * nothing is durable.
 */
public final class ResultBudget implements Extension {

  private static final class Id extends ExtensionId<ResultBudget> {
    @Override
    public ResultBudget createExtension(ActorSystem<?> system) {
      return new ResultBudget(
          system.settings().config(), ProcessEnvironment.of(system).maxHeapBytes());
    }
  }

  private static final Id ID = new Id();
  private static final String PATH = "raft-actors.kept-results";
  private static final int PART_OF_HEAP = 8;

  private final long memory;
  private final AtomicInteger replicas = new AtomicInteger();
  private final AtomicLong usedBytes = new AtomicLong();

  private ResultBudget(Config config, long heapBytes) {
    long auto = heapBytes / PART_OF_HEAP;
    this.memory = SettingsReader.ofExtension(config, PATH).sizeOrAuto("memory", 0, auto);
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
      return Math.max(memory / Math.max(1, replicas.get()), memory - (usedBytes.get() - heldBytes));
    }

    @Override
    public synchronized void hold(long bytes) {
      if (bytes != heldBytes && !left) {
        usedBytes.addAndGet(bytes - heldBytes);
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
