package org.raftactors.internal.support.monitoring;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Histograms of a node, over all of its replicas. Later releases add constants. */
public enum Distribution {
  /** Nanoseconds from the admission of a batch's first command to its commit, at the leader. */
  COMMIT_LATENCY,
  /** Nanoseconds from the loss of a leader until the replica knows the next one. */
  ELECTION_DURATION,
  /** Nanoseconds for which a follower had not heard its leader when it asked for pre-votes. */
  ELECTION_DELAY,
  /** Nanoseconds by which a leader's periodic heartbeats were late. */
  HEARTBEAT_DELAY,
  /** Entries in one write of a replica to its journal. */
  WRITE_ENTRIES,

  /** Nanoseconds for which the node held back acknowledgements for a restore point. */
  ARCHIVE_PAUSE,

  /** Nanoseconds from the instant of a round of the log archive until the round was stored. */
  ARCHIVE_ROUND,
  /** Nanoseconds from the admission of a write by a client until it was committed. */
  COMMITTED_WRITE,
  /** Nanoseconds from the admission of a write by a client until its final rejection. */
  REJECTED_WRITE,
  /** Nanoseconds from the admission of a write by a client until it ended as unknown. */
  UNKNOWN_WRITE,
  /** Nanoseconds from the admission of a read by a client until its answer. */
  ANSWERED_READ,
  /** Nanoseconds from the admission of a read by a client until its final rejection. */
  REJECTED_READ,
  /** Nanoseconds in one call of a state machine's {@code apply}. */
  APPLY;

  Histogram newHistogram() {
    return new Histogram(
        this == WRITE_ENTRIES
            ? LongStream.of(1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024, 4_096).toArray()
            : LongStream.of(
                    10,
                    50,
                    250,
                    500,
                    1_000,
                    2_500,
                    5_000,
                    10_000,
                    25_000,
                    50_000,
                    100_000,
                    250_000,
                    500_000,
                    1_000_000,
                    2_500_000,
                    5_000_000,
                    10_000_000,
                    30_000_000)
                .skip(this == APPLY ? 0 : 2)
                .map(TimeUnit.MICROSECONDS::toNanos)
                .toArray());
  }
}
