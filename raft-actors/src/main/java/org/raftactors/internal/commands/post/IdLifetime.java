package org.raftactors.internal.commands.post;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.StoredIds;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/**
 * Compares the time for which callers want their request ids kept with this process's own setting.
 * Only a leader knows whether an id becomes a row, so callers ask for the time on the heap, and the
 * leader prolongs it. It does so before the log, so applying an entry depends on no setting.
 * Nothing is durable. Thread-safe.
 */
public final class IdLifetime implements Extension {

  public static final String SETTING = "raft-actors.node.client.exactly-once.id-time-to-live";

  /** The time on the heap with the value auto. Memory bounds the records there. */
  public static final Duration ON_HEAP = Duration.ofMinutes(10);

  /** The time in rows with the value auto. */
  private static final Duration IN_ROWS = Duration.ofDays(1);

  private static final Duration REPORTED_FOR = Duration.ofMinutes(10);

  private static final ExtensionId<IdLifetime> ID =
      new ExtensionId<>() {
        @Override
        public IdLifetime createExtension(ActorSystem<?> system) {
          return new IdLifetime(system);
        }
      };

  private record Shorter(long millis, long atNanos) {}

  private final ProcessEnvironment process;
  private final long heapMillis;
  private final long rowMillis;
  private final IdGrowth growth;
  private volatile @Nullable Shorter latest;

  private IdLifetime(ActorSystem<?> system) {
    Config config = system.settings().config();
    // The module that defines the setting may be absent.
    long millis = config.hasPath(SETTING) ? inRows(config).toMillis() : 0;
    long bounded = Math.min(millis, ExactlyOnceEntry.MAX_DURATION_MILLIS);
    this.heapMillis = isAuto(config) ? ON_HEAP.toMillis() : bounded;
    // A leap of the log time takes up to one step from an id.
    this.rowMillis = isAuto(config) ? bounded + ExactlyOnceTable.MAX_STEP_MILLIS : bounded;
    this.process = ProcessEnvironment.of(system);
    this.growth =
        new IdGrowth(bounded, () -> process.nanoTime() / 1_000_000, process::currentTimeMillis);
  }

  private static boolean isAuto(Config config) {
    return config.hasPath(SETTING) && config.getAnyRef(SETTING).equals("auto");
  }

  /** Reads the time for ids in rows. */
  public static Duration inRows(Config config) {
    return isAuto(config) ? IN_ROWS : config.getDuration(SETTING);
  }

  public IdGrowth growth() {
    return growth;
  }

  public static IdLifetime get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the time to live that {@link #prolong} gives a request. */
  public long millisInRows(ExactlyOnceEntry.Once once) {
    return Math.max(once.ttlMillis(), rowMillis);
  }

  /** Returns a request whose id will be a row, with at least this process's time to live. */
  public Payload prolong(Payload request, ExactlyOnceEntry.Once once) {
    if (once.ttlMillis() >= rowMillis) {
      return request;
    }
    Envelope read = Envelope.decode(request);
    var longer =
        new ExactlyOnceEntry.Once(
            once.position(), once.id(), once.fingerprint(), rowMillis, once.body());
    return Payload.of(Envelope.encode(longer, read.owner(), read.renews()));
  }

  /**
   * Reports a request whose id or outcome will leave the heap early. It keeps its time, because a
   * longer time could fill the table and so stop a caller that works today.
   */
  public void noteOnHeap(ExactlyOnceEntry request) {
    long millis = heapMillis;
    if (request instanceof ExactlyOnceEntry.Once once && StoredIds.covers(once)) {
      millis = once.ttlMillis();
    } else if (request instanceof ExactlyOnceEntry.Prepare ticket) {
      millis = ticket.keepMillis();
    }
    if (millis < heapMillis) {
      boolean isNews = recent().isEmpty();
      latest = new Shorter(millis, process.nanoTime());
      if (isNews) {
        problem().ifPresent(LoggerFactory.getLogger(IdLifetime.class)::warn);
      }
    }
  }

  /** Describes the latest caller with a shorter time, unless that was long ago. */
  public Optional<String> problem() {
    String text =
        "%s is %d s at the leader, but a caller has its request ids or tickets kept for only %d s,"
            + " so a later retry can be applied again";
    return recent().map(it -> text.formatted(SETTING, heapMillis / 1000, it.millis() / 1000));
  }

  private Optional<Shorter> recent() {
    return Optional.ofNullable(latest)
        .filter(it -> process.nanoTime() - it.atNanos() < REPORTED_FOR.toNanos());
  }
}
