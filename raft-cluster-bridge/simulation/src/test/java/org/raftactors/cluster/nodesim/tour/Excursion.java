package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.raftactors.cluster.nodesim.process.World;

/**
 * Checks of automatic work that needs settings of its own, and whose times a storm would blur. An
 * excursion follows the run of some seeds, on a new cluster in a world of its own.
 *
 * <p>Each excursion has a fixed number of <em>variants</em>, which differ in their settings, their
 * network and the order of their tasks. So a test can play all excursions that any search will
 * make.
 */
public enum Excursion {
  PERIODIC_BACKUPS(trip -> new BackupTrips(trip).periodic()),
  LOST_MESSAGES_OF_PLANS(trip -> new PlanTrips(trip).lostMessages()),
  HOLD_OF_LEADERS(trip -> new LeaderTrips(trip).hold()),
  DEFERRED_REPLICAS(trip -> new ReplicaTrips(trip).deferred()),
  SPLITS_BY_LOAD(trip -> new ReshapeTrips(trip).byLoad()),
  LIMITS_OF_MOVES(trip -> new MoveTrips(trip).limits()),
  LEADERS_BY_LOAD(trip -> new LeaderTrips(trip).load()),
  SNAPSHOTS(trip -> new ReplicaTrips(trip).snapshots()),
  LOST_LEADERS_OF_PLANS(trip -> new PlanTrips(trip).lostLeaders()),
  SLOW_DISK(trip -> new LeaderTrips(trip).slowDisk()),
  SPLITS_BY_SIZE(trip -> new ReshapeTrips(trip).bySize()),
  HOLD_OF_REPLICAS(trip -> new MoveTrips(trip).hold()),
  LIMITS_OF_PLANS(trip -> new PlanTrips(trip).limits()),
  RETURNING_NODE(trip -> new LeaderTrips(trip).stability()),
  REFUSED_STARTS(trip -> new StartTrips(trip).refusals());

  public static final int VARIANTS = 12;

  /** One of so many consecutive seeds makes an excursion. */
  private static final int SPACING = 4;

  @SuppressWarnings("ImmutableEnumChecker") // The checks have no state.
  private final Consumer<Trip> checks;

  Excursion(Consumer<Trip> checks) {
    this.checks = checks;
  }

  /** Returns the excursion that follows the run of a seed. */
  public static Optional<Excursion> after(long seed) {
    return seed % SPACING == 0
        ? Optional.of(values()[Math.floorMod(seed / SPACING, values().length)])
        : Optional.empty();
  }

  public static int variantAfter(long seed) {
    return Math.floorMod(seed / SPACING / values().length, VARIANTS);
  }

  /** Makes a single attempt, since nothing but the excursion itself disturbs its cluster. */
  public void make(World world, int variant) {
    try {
      checks.accept(new Trip(world, variant));
      world.count(Visit.counterOf("excursion " + this));
    } catch (Visit.Inconclusive e) {
      world.fail(
          Visit.JUDGE, "excursion %s, variant %d: %s".formatted(this, variant, e.getMessage()));
    }
    world.runFor(Duration.ZERO);
  }
}
