package org.raftactors.internal.core.once.simulation;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceImage;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Images;
import org.raftactors.internal.core.once.Outcome;

/** A table that follows the log at its own pace, with its own memory for results. */
final class Replica {
  private final long partition;
  private final List<Committed> log;
  private final Map<Integer, Consumer<ExactlyOnceTable>> reshapes = new HashMap<>();
  private final long keptResultBytes;
  private final Map<Long, Consumer<Outcome>> waiters = new HashMap<>();
  private ExactlyOnceTable table;
  private int applied;

  /** Written only when it is restored, long after it was taken. */
  private ExactlyOnceImage snapshot;

  private int snapshotIndex;

  Replica(long partition, List<Committed> log, long keptResultBytes, ExactlyOnceTable first) {
    this.partition = partition;
    this.log = log;
    this.keptResultBytes = keptResultBytes;
    this.table = first;
    this.snapshot = table.image();
  }

  ExactlyOnceTable table() {
    return table;
  }

  /** Gives the last entry of the log a further effect, also when it is replayed. */
  void reshapeAtEnd(Consumer<ExactlyOnceTable> change) {
    reshapes.put(log.size(), change);
  }

  private void reshape() {
    reshapes.getOrDefault(applied, same -> {}).accept(table);
  }

  void answerAt(long index, Consumer<Outcome> reply) {
    waiters.put(index, reply);
  }

  void apply(int maxEntries) {
    for (int left = maxEntries; left > 0 && applied < log.size(); left--) {
      Committed reference = log.get(applied++);
      Committed own = Committed.by(table, reference.entry());
      Oracle.require(own.agreesWith(reference), "replicas differ", own);
      reshape();
      Consumer<Outcome> reply = waiters.remove(own.entry().index());
      if (reply != null) {
        reply.accept(own.outcome());
      }
    }
  }

  void takeSnapshot() {
    snapshot = table.image();
    snapshotIndex = applied;
  }

  void installFrom(Replica other) {
    if (other.snapshotIndex > applied) {
      snapshot = other.snapshot;
      snapshotIndex = other.snapshotIndex;
      restart();
    }
  }

  void restart() {
    waiters.clear();
    table = Images.restore(partition, Images.bytes(snapshot), keptResultBytes);
    applied = snapshotIndex;
  }

  void restartWithOwnStorage() {
    ExactlyOnceTable before = table;
    int durableIndex = applied;
    restart();
    while (applied < durableIndex) {
      table.replay(log.get(applied++).entry());
      reshape();
    }
    requireSameRecordsAs(before);
  }

  void requireSameRecordsAs(ExactlyOnceTable other) {
    Oracle.require(Arrays.equals(records(table), records(other)), "replicas differ", applied);
  }

  private static byte[] records(ExactlyOnceTable table) {
    return Images.bytes(Images.restore(table.image(), 0).image());
  }

  void readLog() {
    for (Committed each : log.subList(0, applied)) {
      Body read = table.skipped().appliedBy(each.entry());
      Oracle.require(read.equals(each.applied()), "a reader of the log sees another effect", each);
    }
  }
}
