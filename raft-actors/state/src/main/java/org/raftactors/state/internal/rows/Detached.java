package org.raftactors.state.internal.rows;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The rows that a split has taken from its parent, while they wait for the new partition. No record
 * names them, so the next opening of the database deletes them.
 */
final class Detached {

  /** How long the rows wait after their seed, the first snapshot of the child, was written. */
  static final Duration PATIENCE = Duration.ofMinutes(10);

  /** Stands in the seed, by which the child finds these rows. */
  final UUID id;

  final Spaces spaces;

  /** The time from which the rows are deleted. It is empty while the seed may still be written. */
  private volatile OptionalLong deadline = OptionalLong.empty();

  Detached(UUID id, Spaces spaces) {
    this.id = id;
    this.spaces = spaces;
  }

  /** Begins the wait. Without a seed, nobody can ask for the rows, so they need not wait. */
  void release(long nowNanos, boolean hasSeed) {
    deadline = OptionalLong.of(hasSeed ? nowNanos + PATIENCE.toNanos() : nowNanos);
  }

  boolean isOverdue(long nowNanos) {
    OptionalLong due = deadline;
    return due.isPresent() && nowNanos - due.getAsLong() >= 0;
  }
}
