package org.raftactors.cluster.nodesim.money;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * What is wrong with a <i>bad command</i>, each time that a recording leader runs it.
 *
 * @param time how long the command runs unless it is aborted or fixed
 */
public record Flaw(Kind kind, Duration time, Activity activity) {

  /** The ways in which a command can be bad. */
  public enum Kind {
    /** It returns after a few seconds, during which callers and relays send further copies. */
    SLUGGISH,
    /** It returns only after the default of {@code apply-stall-timeout}. */
    SLOW,
    /** It never returns. */
    HANGING,
    /** It throws after a few seconds. */
    THROWING_LATE
  }

  /** What the command does meanwhile, which decides whether its node can abort it. */
  public enum Activity {
    /** It waits, and notices an interrupt. */
    WAITS,
    /** It reads rows. */
    READS,
    /** It computes, and notices nothing. */
    COMPUTES
  }

  /** The ways in which a command reaches its key. */
  public enum Route {
    REQUEST,
    REQUEST_WITH_ID,
    MESSAGE,
    SCHEDULED_COMMAND
  }

  public static Flaw draw(Kind kind, RandomGenerator random) {
    Duration time =
        switch (kind) {
          case SLUGGISH, THROWING_LATE -> Duration.ofMillis(random.nextInt(2_200, 3_200));
          case SLOW -> Duration.ofSeconds(12);
          case HANGING -> Duration.ofDays(1);
        };
    return new Flaw(kind, time, Activity.values()[random.nextInt(Activity.values().length)]);
  }
}
