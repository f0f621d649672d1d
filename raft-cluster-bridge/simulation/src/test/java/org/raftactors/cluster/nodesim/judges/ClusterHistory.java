package org.raftactors.cluster.nodesim.judges;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.judges.Linearizability.Request;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.money.Booking;
import org.raftactors.cluster.nodesim.money.Books;
import org.raftactors.cluster.nodesim.process.World;

/**
 * What the judges know about one cluster. A recovery, a restore and a second cluster each begin a
 * new history, which is judged from its own first state. Each entry begins with the name of the
 * cluster that it was sent to, and no other cluster may apply it.
 */
public final class ClusterHistory {

  /** The ending of an entry that a timer writes. Timers outlive a recovery and a restore. */
  public static final String TIMER = "t";

  /**
   * The place of an entry. A key belongs to only one partition in each range generation, so the key
   * tells the partitions apart. A state machine that a split has made does not know its partition.
   */
  private record Position(long generation, long index, long term) {

    static Position of(ApplyContext context) {
      return new Position(context.generation(), context.index(), context.term());
    }
  }

  private record Write(Position position, String value) {}

  private final World world;
  private final String name;
  private final @Nullable ClusterHistory parent;
  private final Chronicle chronicle;
  private final Linearizability linearizability;
  private final Map<Position, Map<String, String>> committed = new HashMap<>();
  private final Map<PartitionId, KeyRange> recoveredRanges = new TreeMap<>();
  private final Map<String, PartitionId> namedOwners = new HashMap<>();
  private final Set<Write> copied = new HashSet<>();

  /** The values in the copied logs, including those of keys that the recovery has cut off. */
  private final Set<String> replayed = new HashSet<>();

  private String recoveryPlan = "";

  /**
   * Begins the history of a cluster without any value.
   *
   * @param name one letter
   * @param parent the cluster whose disks or backup this cluster begins with, if any
   */
  public ClusterHistory(World world, String name, @Nullable ClusterHistory parent) {
    this.world = world;
    this.name = name;
    this.parent = parent;
    this.chronicle = new Chronicle(world, name);
    this.linearizability = new Linearizability(world, chronicle);
  }

  public Chronicle chronicle() {
    return chronicle;
  }

  public Linearizability linearizability() {
    return linearizability;
  }

  /** Sets the first state, which counts as written and acknowledged. */
  public void beginWith(Map<String, String> values, Books books) {
    chronicle.money().beginWith(books, parent.chronicle.money());
    chronicle.mail().inherit();
    values.forEach(
        (key, value) -> {
          chronicle.inherit(key, value);
          linearizability.invoke(new Request(key, value.strip())).complete(world.now(), value);
        });
  }

  /** Judges a command that a state machine of this cluster has applied. */
  public void applied(
      String machine, PartitionId partition, ApplyContext context, String key, String value) {
    note(partition, context, key, value);
    if (copied.contains(new Write(Position.of(context), value))) {
      return; // The first state covers this entry.
    }
    String entry = Chronicle.lastEntry(value);
    if (!entry.startsWith(name) && chronicle.resultOf(entry) == null) {
      if (entry.endsWith(TIMER) && descendsFrom(entry.substring(0, 1))) {
        world.count("inherited timer fired");
        var unused = linearizability.invoke(new Request(key, entry));
      } else {
        world.fail("other cluster", machine + " of cluster " + name + " has applied " + entry);
      }
    }
    chronicle.observer(machine).applied(partition, context, key, value);
  }

  /** Judges a value that a state machine of this cluster has taken from a snapshot. */
  public void restored(String machine, PartitionId partition, String key, String value) {
    if (!replayed.contains(value)) {
      chronicle.observer(machine).restored(partition, key, value);
    }
  }

  /** Returns the observer for a replay of the logs that a recovery has copied. */
  Ledger.Observer replayOf(String plan) {
    recoveryPlan = plan;
    return new Ledger.Observer() {
      @Override
      public void applied(PartitionId partition, ApplyContext context, String key, String value) {
        note(partition, context, key, value);
        copied.add(new Write(Position.of(context), value));
        replayed.add(value);
      }

      @Override
      public void restored(PartitionId partition, String key, String value) {
        replayed.add(value);
      }

      @Override
      public void booked(PartitionId partition, ApplyContext context, Booking booking) {
        chronicle.money().copied(context, booking);
      }
    };
  }

  private void note(PartitionId partition, ApplyContext context, String key, String value) {
    if (SecondLedger.has(key)) {
      namedOwners.put(key, partition);
    }
    committed.computeIfAbsent(Position.of(context), any -> new TreeMap<>()).put(key, value);
  }

  /** Returns the values that the applied entries at a place gave their keys, in any partition. */
  Map<String, String> valuesAt(long generation, long index, long term) {
    return committed.getOrDefault(new Position(generation, index, term), Map.of());
  }

  /** Tells whether a partition has applied a key of the named application. */
  boolean isNamedOwner(PartitionId partition, String key) {
    return partition.equals(namedOwners.get(key));
  }

  /** Returns the ranges that a recovery has begun this cluster with, if it was recovered. */
  Map<PartitionId, KeyRange> recoveredRanges() {
    return recoveredRanges;
  }

  /** Returns the number of recoveries that have led to this cluster. */
  int recoveries() {
    return recoveryPlan.isEmpty() ? 0 : 1 + parent.recoveries();
  }

  /** Finds the history of a cluster id among this cluster and those it was recovered from. */
  ClusterHistory of(String clusterId) {
    return recoveryPlan.isEmpty() || recoveryPlan.equals(clusterId) ? this : parent.of(clusterId);
  }

  /** Tells whether one or more recoveries have made this cluster out of another cluster. */
  public boolean wasRecoveredFrom(ClusterHistory other) {
    return !recoveryPlan.isEmpty() && (parent == other || parent.wasRecoveredFrom(other));
  }

  /** Tells whether a cluster id is that of this cluster, or of a cluster it was recovered from. */
  boolean knows(String clusterId) {
    return !clusterId.startsWith("recovered-") || !of(clusterId).recoveryPlan.isEmpty();
  }

  boolean descendsFrom(String other) {
    return parent != null && (parent.name.equals(other) || parent.descendsFrom(other));
  }

  @Override
  public String toString() {
    return name;
  }
}
