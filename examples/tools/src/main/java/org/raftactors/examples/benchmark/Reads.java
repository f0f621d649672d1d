package org.raftactors.examples.benchmark;

import java.time.Duration;
import org.raftactors.ReadLevel;

/** Freshness of the reads of a benchmark. */
enum Reads {
  LINEARIZABLE,
  LEASE,
  /** At least the state of a token. */
  TOKEN,
  STALE;

  private static final Duration MAX_LAG = Duration.ofSeconds(10);

  ReadLevel level() {
    return switch (this) {
      case LINEARIZABLE -> ReadLevel.LINEARIZABLE;
      case LEASE -> ReadLevel.LEASE;
      case TOKEN -> throw new IllegalStateException("each partition has a token of its own");
      case STALE -> ReadLevel.stale(MAX_LAG);
    };
  }
}
