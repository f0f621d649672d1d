package org.raftactors.cluster.nodesim.state;

import java.util.Map;
import java.util.TreeMap;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.state.internal.storage.Fault;

/** Counts in which states the replicas of one machine find their rows after a crash or a fault. */
public final class CrashTable {

  /** The states. The counter of each state has its text as its name. */
  public enum Line {
    OLDER_ROWS,
    INTERRUPTED_RESTORE,
    UNFLUSHED_MERGE,
    UNFLUSHED_SPLIT,
    SPLIT_WITHOUT_SNAPSHOT,
    FULL_DISK,
    DAMAGED_FILE,
    ROWS_OF_ANOTHER_CLUSTER;

    @Override
    public String toString() {
      return "state on disk: " + name();
    }
  }

  /** What the last instance of a replica has done. */
  static final class Life {
    long applied;
    long splitAt;
    long mergedAt;
    boolean restoring;
    private boolean discarded;
    private boolean foundSplit;
  }

  private final World world;
  private final Map<String, Life> lives = new TreeMap<>();
  private String cluster = "";

  CrashTable(World world) {
    this.world = world;
  }

  /** Notes that a replica has made an instance, and returns the notes for that instance. */
  Life created(ReplicaSpec spec, long durableIndex) {
    countIf(!lives.isEmpty() && !cluster.equals(spec.clusterId()), Line.ROWS_OF_ANOTHER_CLUSTER);
    cluster = spec.clusterId();
    Life next = new Life();
    Life last = lives.put(spec.persistenceId(), next);
    next.applied = durableIndex;
    if (last != null && last.discarded) {
      countIf(last.foundSplit, Line.SPLIT_WITHOUT_SNAPSHOT);
    } else if (last != null) {
      countIf(durableIndex > 0 && durableIndex < last.applied, Line.OLDER_ROWS);
      countIf(last.restoring, Line.INTERRUPTED_RESTORE);
      countIf(durableIndex < last.mergedAt, Line.UNFLUSHED_MERGE);
      countIf(durableIndex < last.splitAt, Line.UNFLUSHED_SPLIT);
      next.foundSplit = last.splitAt > 0 && durableIndex >= last.splitAt;
    }
    return next;
  }

  void discarded(ReplicaSpec spec) {
    lives.getOrDefault(spec.persistenceId(), new Life()).discarded = true;
  }

  void failed(Fault fault) {
    countIf(fault == Fault.FULL, Line.FULL_DISK);
    countIf(fault == Fault.DAMAGED, Line.DAMAGED_FILE);
  }

  /** The disk has been replaced. */
  void forget() {
    lives.clear();
  }

  private void countIf(boolean reached, Line line) {
    if (reached) {
      world.count(line.toString());
    }
  }
}
