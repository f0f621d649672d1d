package org.raftactors.cluster.simulation;

import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.raftactors.core.Effect;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.SnapshotBase;
import org.raftactors.core.write.DurableState;
import org.raftactors.core.write.Written;
import org.raftactors.testkit.simulation.check.DurableImage;

/** Durable data of one replica: completed writes and snapshots. A crash leaves exactly this. */
final class Journal {

  /** Only an intact journal gives a replica a core. */
  enum Condition {
    INTACT,
    DAMAGED,
    ENDED
  }

  Condition condition = Condition.INTACT;
  final NavigableMap<Long, Machine.Snapshot> snapshots = new TreeMap<>();
  private final DurableImage image = new DurableImage();
  private DurableState state;
  private long sequenceNumber;

  Journal(SnapshotBase first) {
    state = DurableState.initial(first);
  }

  /** Tells whether a store would show no sign of it after a restart. */
  boolean isUnwritten() {
    return sequenceNumber == 0 && condition == Condition.INTACT;
  }

  DurableState state() {
    return state;
  }

  void append(Written event) {
    state = state.after(event, ++sequenceNumber);
    image.append(event);
  }

  List<LogEntry> read(Effect.Fetch fetch) {
    return LongStream.rangeClosed(fetch.firstIndex(), fetch.lastIndex())
        .mapToObj(image::entry)
        .takeWhile(Objects::nonNull)
        .toList();
  }

  /** The newest snapshot within the log: one that was received may not have been installed. */
  Optional<Machine.Snapshot> newestSnapshot() {
    return snapshots.descendingMap().values().stream()
        .filter(each -> each.base().equals(state.base()) || image.holds(each.index(), each.term()))
        .findFirst();
  }
}
