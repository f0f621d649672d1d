package org.raftactors.internal.commands.stream;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.PartitionId;

/**
 * Counts the streams that run in an actor system, for each partition, so that a leader's work is
 * not stopped while a stream still delivers the end of a log. Thread-safe; nothing is durable.
 */
public final class OpenStreams implements Extension {
  private static final class Id extends ExtensionId<OpenStreams> {
    @Override
    public OpenStreams createExtension(ActorSystem<?> system) {
      return new OpenStreams();
    }
  }

  private static final Id ID = new Id();

  private final Map<PartitionId, Integer> counts = new ConcurrentHashMap<>();

  private OpenStreams() {}

  /**
   * Finds the streams of an actor system.
   *
   * @param system the actor system
   * @return always the same instance for that system
   */
  public static OpenStreams get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  void opened(PartitionId partition) {
    counts.merge(partition, 1, Integer::sum);
  }

  void closed(PartitionId partition) {
    counts.computeIfPresent(partition, (same, count) -> count == 1 ? null : count - 1);
  }

  /**
   * Tells whether a partition is being streamed.
   *
   * @param partition any partition
   * @return true while a stream runs, and for a few seconds after it has reached the end of a
   *     partition that is gone
   */
  public boolean follow(PartitionId partition) {
    return counts.containsKey(partition);
  }
}
