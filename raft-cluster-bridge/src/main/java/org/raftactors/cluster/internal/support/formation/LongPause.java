package org.raftactors.cluster.internal.support.formation;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * Notices that this process has resumed after a pause of hours. Remoting then takes the other
 * processes for idle, and quarantines some or all of them for good. Two processes that were both
 * paused drop each other's notices of that. So a resumed process must end by its own knowledge.
 *
 * <p>Owned by the node's actor; nothing is durable. Times are monotonic nanoseconds, as those of
 * remoting are.
 */
public final class LongPause {

  private static final String IDLE = "pekko.remote.artery.advanced.quarantine-idle-outbound-after";

  /** Remoting's timers are overdue after the pause, but a machine may be slow while it resumes. */
  private static final long RECENT = Duration.ofMinutes(1).toNanos();

  private final long shortest;
  private long ranAt;
  private long recentUntil;

  /** Half of remoting's time counts as long, because some of it may pass before the pause. */
  public LongPause(Config config, long now) {
    this.shortest = config.getDuration(IDLE).toNanos() / 2;
    this.ranAt = now;
    this.recentUntil = now;
  }

  /** Notes that the process runs. To be called at each hello interval. */
  public void runs(long now) {
    if (now - ranAt >= shortest) {
      recentUntil = now + RECENT;
    }
    ranAt = now;
  }

  /** Tells whether such a pause has just ended. */
  public boolean hasJustEnded(long now) {
    runs(now);
    return now - recentUntil < 0;
  }
}
