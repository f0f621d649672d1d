package org.raftactors.cluster.internal.runtime.state;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.cluster.internal.support.disk.NodeCondition;

/**
 * What each node has last told about its disk and its stop, including this node. A node that has
 * told nothing yet counts as well. Nothing of it is durable. For any thread.
 */
public final class Conditions {

  /** The time {@code since} begins anew when the disk gets another kind of trouble, or none. */
  private record Told(NodeCondition condition, DiskVerdict disk, Duration since) {}

  private final Supplier<Duration> clock;
  private final Map<NodeId, Told> told = new ConcurrentHashMap<>();
  private volatile Supplier<Optional<NodeCondition>> own = Optional::empty;

  Conditions(Supplier<Duration> clock) {
    this.clock = clock;
  }

  /** Sets the source of this node's condition, once its store has opened. */
  public void measureBy(Supplier<NodeCondition> source) {
    own = () -> Optional.of(source.get());
  }

  /** Judges this node anew, without I/O. The result is empty until its store has opened. */
  public Optional<NodeCondition> measure() {
    return own.get();
  }

  /** Notes what a node has told. */
  public void heard(NodeId node, Optional<NodeCondition> condition) {
    if (condition.isEmpty()) {
      told.remove(node);
    } else {
      told.merge(
          node,
          new Told(condition.get(), condition.get().verdict(), clock.get()),
          (old, now) ->
              isAlike(old.disk(), now.disk())
                  ? new Told(now.condition(), now.disk(), old.since())
                  : now);
    }
  }

  private static boolean isAlike(DiskVerdict one, DiskVerdict other) {
    return one.takesWrites() == other.takesWrites()
        && one.stores() == other.stores()
        && one.isBroken() == other.isBroken();
  }

  /** Returns what a node has last told, if anything. */
  public Optional<NodeCondition> of(NodeId node) {
    return Optional.ofNullable(told.get(node)).map(Told::condition);
  }

  /** Returns the verdict of a node on its disk. This allocates nothing. */
  public DiskVerdict disk(NodeId node) {
    Told last = told.get(node);
    return last == null ? DiskVerdict.GOOD : last.disk();
  }

  /** Returns for how long a disk has been low, full or broken, whichever it is now; else zero. */
  public Duration troubleTime(NodeId node) {
    Told last = told.get(node);
    return last == null || last.disk().takesWrites()
        ? Duration.ZERO
        : clock.get().minus(last.since());
  }

  /** Tells whether a node has begun to stop. */
  public boolean isStopping(NodeId node) {
    return of(node).filter(NodeCondition::stopping).isPresent();
  }
}
