package org.raftactors.cluster.nodesim.machine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.money.Booking;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.internal.support.util.KeySpace;

/**
 * The named application that some schedules run beside the main application. It is a {@link Ledger}
 * with keys of its own, so the same judges can follow the keys of both applications.
 *
 * <p>A third of the runs have it, with two partitions. No key may reach the other application.
 */
public final class SecondLedger {

  /** A machine runs the application if its settings have this path. */
  public static final String SETTING = "simulation.second-ledger";

  /** The number of partitions that a machine asks for, if it is not the usual number. */
  public static final String COUNT_SETTING = "simulation.second-ledger-partitions";

  public static final List<String> KEYS = IntStream.range(0, 4).mapToObj(i -> "m" + i).toList();

  static final String NAME = "second";
  static final int PARTITIONS = 2;

  private static final KeySpace SPACE = new KeySpace(PARTITIONS);

  private SecondLedger() {}

  public static boolean isIn(Map<String, Object> settings) {
    return settings.containsKey(SETTING);
  }

  public static boolean has(String key) {
    return key.startsWith("m");
  }

  /** Returns the name of the partition of one of this application's keys. */
  public static Optional<String> partitionOf(String key) {
    long index = SPACE.initialPartition(SPACE.position(key)).value();
    return Optional.of("raft-actors.app/" + NAME + "/" + index + "/" + PARTITIONS);
  }

  /** Tells whether a partition holds a key of either application. */
  public static boolean holds(ClusterPartition partition, String key) {
    return has(key)
        ? partition.name().equals(partitionOf(key))
        : partition.range().filter(range -> range.contains(key)).isPresent();
  }

  /**
   * Returns an observer that fails the run if a state machine meets the other application's key.
   */
  static Ledger.Observer guard(World world, boolean second, Ledger.Observer observer) {
    return new Ledger.Observer() {
      @Override
      public void applied(PartitionId partition, ApplyContext context, String key, String value) {
        check(partition, key);
        observer.applied(partition, context, key, value);
      }

      @Override
      public void restored(PartitionId partition, String key, String value) {
        check(partition, key);
        observer.restored(partition, key, value);
      }

      @Override
      public void booked(PartitionId partition, ApplyContext context, Booking booking) {
        check(partition, booking.account());
        observer.booked(partition, context, booking);
      }

      private void check(PartitionId partition, String key) {
        if (has(key) != second) {
          world.fail("applications", key + " has reached the wrong application in " + partition);
        } else if (second) {
          world.count("key of the named application applied or restored");
        }
      }
    };
  }
}
