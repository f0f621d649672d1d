package org.raftactors.internal.actor.machine;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Progress of the replicas of an actor system that were started together. Later releases tell more:
 * read it by its accessors rather than by record patterns.
 *
 * @param done number of replicas that serve, or have ended
 * @param all number of replicas
 * @param underWay number of replicas that are starting now
 * @param readEntries entries read from the journal to recover the logs, and to bring the sessions,
 *     request ids, tickets and timers up to a state on disk. An entry that both steps read counts
 *     twice
 * @param readBytes the same in bytes
 * @param appliedEntries entries given to state machines
 * @param appliedBytes the same in bytes
 * @param restoredBytes bytes of the snapshots from which state machines were restored
 * @param took time from the first start until now, or until the last one ended
 * @param left estimate of the remaining time, from the progress so far; empty before there is any
 */
public record StartProgress(
    int done,
    int all,
    int underWay,
    long readEntries,
    long readBytes,
    long appliedEntries,
    long appliedBytes,
    long restoredBytes,
    Duration took,
    Optional<Duration> left) {

  /**
   * Returns the progress of the starts that are under way in an actor system, or were last.
   *
   * @param system the actor system
   * @return at this moment
   */
  public static StartProgress of(ActorSystem<?> system) {
    return StartLimiter.get(system).progress();
  }

  /**
   * Tells whether nothing is left to wait for.
   *
   * @return true if all are done, or none was started
   */
  public boolean isOver() {
    return done == all;
  }

  /**
   * One line.
   *
   * @return for people
   */
  public String text() {
    String work =
        "%d entries (%s) read, %d (%s) applied, %s of snapshots restored"
            .formatted(
                readEntries,
                mebibytes(readBytes),
                appliedEntries,
                mebibytes(appliedBytes),
                mebibytes(restoredBytes));
    if (isOver()) {
      return "started %d partitions in %s: %s".formatted(all, seconds(took), work);
    }
    return "starting: %d of %d partitions done, %d under way; %s; %s"
        .formatted(
            done,
            all,
            underWay,
            work,
            left.map(time -> "about " + seconds(time) + " left")
                .orElse("how long is not known yet"));
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
  }

  private static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
  }
}
