package org.raftactors.internal.commands.snapshot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.support.settings.SettingsReader;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * Resources that the snapshots of all partitions of an actor system share: threads that may block,
 * a bound on how many are written, sent and received at once, and a rate of sending. Configured by
 * {@code raft-actors.snapshots}.
 */
public final class SnapshotLimits implements Extension {

  /** Makes the one of an actor system. */
  private static final class Id extends ExtensionId<SnapshotLimits> {
    @Override
    public SnapshotLimits createExtension(ActorSystem<?> system) {
      Config config = system.settings().config();
      String dispatcher = config.getString(PATH + ".dispatcher");
      Executor threads = system.dispatchers().lookup(DispatcherSelector.fromConfig(dispatcher));
      return of(config, Tracing.get(system).outsideRequests(threads));
    }
  }

  private static final Id ID = new Id();
  private static final String PATH = "raft-actors.snapshots";
  private static final long MIN_RATE = 64 << 10;

  private final Executor blocking;
  private final Permits writes;
  private final Permits heapWrites;
  private final AtomicLong keptBytes = new AtomicLong();
  private final Permits sends;
  private final Permits receives;
  private final long bytesPerSecond;
  private final SendRate rate;

  /** For what is lent. Apart, since the replicas' clocks begin elsewhere. */
  private final SendRate lending;

  private SnapshotLimits(SettingsReader in, Executor blocking) {
    this.blocking = blocking;
    this.writes = new Permits(in.number("max-concurrent-writes"));
    this.heapWrites = new Permits(in.number("max-concurrent-writes"));
    this.sends = new Permits(in.number("max-concurrent-sends"));
    this.receives = new Permits(in.number("max-concurrent-receives"));
    long bytes = in.size("send-bytes-per-second", MIN_RATE);
    this.bytesPerSecond = bytes;
    this.rate = new SendRate(bytes);
    this.lending = new SendRate(bytes);
  }

  /**
   * Limits of their own, for something that shares neither threads nor bounds with the rest of its
   * actor system: a process that is simulated in it.
   *
   * @param config with {@code raft-actors.snapshots}
   * @param blocking runs what may block
   * @return the limits
   * @throws ConfigException naming the key that is wrong
   */
  public static SnapshotLimits of(Config config, Executor blocking) {
    return new SnapshotLimits(SettingsReader.ofExtension(config, PATH), blocking);
  }

  /**
   * The limits of an actor system.
   *
   * @param system the actor system
   * @return always the same
   * @throws ConfigException naming the key that is wrong
   */
  public static SnapshotLimits get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** {@return threads that may block} */
  public Executor blocking() {
    return blocking;
  }

  /**
   * Spreads over time what is lent to other nodes for their backups.
   *
   * @param bytes to be sent
   * @param now the monotonic clock of the process, in nanoseconds
   * @return nanoseconds to wait before they may be sent
   */
  public long reserveLending(long bytes, long now) {
    return lending.reserve(bytes, now);
  }

  /**
   * Spreads over time what is sent in place of a snapshot, together with the snapshots.
   *
   * @param bytes to be sent
   * @param now by the clock of the replicas
   * @return nanoseconds to wait before they may be sent
   */
  public long reserveSending(long bytes, long now) {
    return rate.reserve(bytes, now);
  }

  /** {@return the rate of sending} */
  public long bytesPerSecond() {
    return bytesPerSecond;
  }

  Permits writes() {
    return writes;
  }

  /** A state on the heap may stand still until a backup has its view, so it waits for no disk. */
  Permits heapWrites() {
    return heapWrites;
  }

  /** {@return a number that grows while a backup's snapshots of states on the heap advance} */
  public long heapProgress() {
    return heapWrites.progress();
  }

  /** {@return the bytes of the copies that were made for a backup, and wait for their turn} */
  public AtomicLong keptBytes() {
    return keptBytes;
  }

  Permits sends() {
    return sends;
  }

  Permits receives() {
    return receives;
  }

  SendRate rate() {
    return rate;
  }

  /** {@return whether a snapshot waits for its turn to be written} */
  public boolean areWritesQueued() {
    return writes.areWanted() || heapWrites.areWanted();
  }
}
