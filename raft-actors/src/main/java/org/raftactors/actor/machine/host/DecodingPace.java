package org.raftactors.actor.machine.host;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.monitoring.ThrottledLog;
import org.raftactors.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/**
 * Gives turns to the {@link DecodingCheck}s of an actor system, so that together they use about a
 * twentieth of one processor, however many replicas there are. Thread-safe; nothing is durable.
 */
final class DecodingPace implements Extension {

  /** A turn ends with the first command after this time. Requests may wait behind it. */
  static final long TURN_NANOS = Duration.ofMillis(1).toNanos();

  private static final int SHARE = 20;

  /** A turn that has met a pause of the process must not stop all checks for long. */
  private static final long LONGEST_REST_NANOS = Duration.ofSeconds(2).toNanos();

  static final ExtensionId<DecodingPace> ID =
      new ExtensionId<>() {
        @Override
        public DecodingPace createExtension(ActorSystem<?> system) {
          return new DecodingPace(ProcessEnvironment.of(system)::nanoTime);
        }
      };

  /** The checks share their log, so that one mistake makes one line for all partitions. */
  final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(DecodingCheck.class));

  private final LongSupplier nanos;
  private long freeAt;

  DecodingPace(LongSupplier nanos) {
    this.nanos = nanos;
    this.freeAt = nanos.getAsLong();
  }

  long nanos() {
    return nanos.getAsLong();
  }

  /** Reserves the next free turn, and returns the time until it begins. */
  synchronized Duration reserve() {
    long now = nanos();
    long wait = Math.max(0, freeAt - now);
    freeAt = now + wait + SHARE * TURN_NANOS;
    return Duration.ofNanos(wait);
  }

  /** Postpones the turns that are not yet reserved, if a turn has taken too long. */
  synchronized void turnTook(long tookNanos) {
    freeAt += Math.min(LONGEST_REST_NANOS, SHARE * Math.max(0, tookNanos - TURN_NANOS));
  }
}
