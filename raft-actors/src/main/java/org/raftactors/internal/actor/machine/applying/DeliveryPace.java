package org.raftactors.internal.actor.machine.applying;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/**
 * Limits the time for which one delivery of messages holds up a recording leader. A delivery that
 * is too slow has no effect, and its relay sends the messages again in smaller deliveries. A single
 * message always fits. The replicas of an actor system share one instance. Thread-safe; nothing is
 * durable.
 */
public final class DeliveryPace implements Extension {
  public static final long LONGEST_NANOS = Duration.ofMillis(100).toNanos();
  private static final int MOST_REMEMBERED = 4096;

  static final ExtensionId<DeliveryPace> ID =
      new ExtensionId<>() {
        @Override
        public DeliveryPace createExtension(ActorSystem<?> system) {
          return new DeliveryPace();
        }
      };

  /**
   * The number of commands that have fitted, by the hash of the delivery's first letter. A relay
   * sends further copies while it waits, and may give up before the answer comes. Without this
   * memory, a very slow first command would run again and again, and never be committed.
   */
  private final Map<Long, Integer> fitted = new LinkedHashMap<>(0);

  /** Returns the most commands that a delivery with this first letter may have. */
  public synchronized int limit(Packet delivery) {
    return fitted.getOrDefault(hashOf(delivery), Integer.MAX_VALUE);
  }

  /** Notes that only some first commands of a delivery fit. */
  public synchronized void divided(Packet delivery, int fitting) {
    fitted.put(hashOf(delivery), fitting);
    if (fitted.size() > MOST_REMEMBERED) {
      fitted.remove(fitted.keySet().iterator().next());
    }
  }

  private static long hashOf(Packet delivery) {
    Letter first = delivery.letters().get(0);
    return first.hash() + first.pair().hashCode();
  }
}
