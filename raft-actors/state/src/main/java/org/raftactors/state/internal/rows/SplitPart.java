package org.raftactors.state.internal.rows;

import org.raftactors.ApplyContext;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/**
 * The result of a split, which only writes the new partition's first snapshot. It reads the rows as
 * they were at the split, so it depends neither on its parent nor on what becomes of the rows.
 */
final class SplitPart<C, Q, R> implements StateMachine<C, Q, R> {

  private final Access access;
  private final FrozenRows rows;
  private final Detached detached;
  private volatile boolean hasSeed;

  SplitPart(Access access, FrozenRows rows, Detached detached) {
    this.access = access;
    this.rows = rows;
    this.detached = detached;
  }

  @Override
  public SnapshotView snapshot() {
    return out -> {
      rows.writeTo(out, detached.id);
      hasSeed = true;
    };
  }

  @Override
  public R apply(ApplyContext context, C command) {
    throw onlySnapshot();
  }

  @Override
  public R query(Q query) {
    throw onlySnapshot();
  }

  @Override
  public void restore(SnapshotReader in) {
    throw onlySnapshot();
  }

  private static IllegalStateException onlySnapshot() {
    return new IllegalStateException(
        "the result of a split only writes a snapshot, which the new partition must restore");
  }

  @Override
  public boolean hasOwnStorage() {
    return true;
  }

  @Override
  public void close() {
    if (!access.isClosed()) {
      try (access;
          rows) {
        detached.release(access.catalog().now(), hasSeed);
      }
    }
  }
}
