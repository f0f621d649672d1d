package org.raftactors.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.raftactors.internal.commands.backup.BackupLabel;

/**
 * The readiness of a {@link Standby}.
 *
 * @param newest its newest backup that was read in full and found good
 * @param promoted true if it was promoted, and follows no more
 * @param problems a sentence for each backup that is damaged or could not be copied, and for an
 *     archive that is behind the copies
 */
public record StandbyStatus(Optional<BackupLabel> newest, boolean promoted, List<String> problems) {

  /** Greatest lead of the cluster's clock over the standby's that is taken for normal. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

  /**
   * Copies the list.
   *
   * @param newest its newest good backup
   * @param promoted true if it was promoted
   * @param problems a sentence each
   */
  public StandbyStatus {
    problems = List.copyOf(problems);
  }

  /**
   * Returns the time since the newest good backup began: a promotion loses no earlier write.
   *
   * @param now the present time
   * @return empty without a good backup; negative if the cluster's clock is ahead
   */
  public Optional<Duration> age(Instant now) {
    return newest.map(label -> Duration.between(label.createdAt(), now));
  }

  /**
   * Decides on an alert.
   *
   * @param maxAge the greatest acceptable age
   * @param now the present time
   * @return false without a good backup, with an older one, and with one from more than a minute in
   *     the future, whose age is unknown
   */
  public boolean isFresh(Duration maxAge, Instant now) {
    return age(now)
        .filter(age -> age.compareTo(maxAge) <= 0 && !age.plus(CLOCK_TOLERANCE).isNegative())
        .isPresent();
  }
}
