package org.raftactors.examples.benchmark;

/** A system that rows of the table of features share. It runs from its first row to its last. */
enum Rig {
  /** Three nodes of the wallet without HTTP, with the named applications of the other features. */
  NODES(1),

  /** A client of those nodes without a replica. */
  REMOTE(0.4),

  /** Three processes with a {@code RaftGroup} of the wallet. */
  GROUP(0.8),

  /** Three nodes of the replicated journal. */
  JOURNAL(1),

  /** One process with Pekko's JDBC journal. */
  JDBC(0.4),

  /** Three nodes of the starter project. */
  STARTER(1.2),

  /** Three nodes of the example for the Spring starter. */
  SPRING(1.4),

  /** Three nodes whose state has a chosen size, for splits, backups and restores. */
  SIZED(0.1),

  /** Three nodes of the wallet with a view of its balances. */
  VIEWED(1),
  /** Three nodes with a million bookings and a view of them. */
  SEARCHED(0.4),
  POSTGRES(0);

  /** Its warm-up, as a multiple of {@code --prewarm}. */
  final double warmUp;

  Rig(double warmUp) {
    this.warmUp = warmUp;
  }
}
