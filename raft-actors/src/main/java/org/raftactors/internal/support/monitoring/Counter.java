package org.raftactors.internal.support.monitoring;

/** Counters of a node, over all of its replicas. Later releases add constants. */
public enum Counter {
  /** Messages of other replicas that were handled. */
  PEER_MESSAGES,
  /** Messages of clients that were handled; a batch is one. */
  CLIENT_MESSAGES,
  /** Ticks and notices of a replica's own parts that were handled. */
  INTERNAL_MESSAGES,
  /** Commands that leaders here admitted and committed. */
  COMMANDS_COMMITTED,
  /** Heartbeats sent, also those that confirm reads. */
  HEARTBEATS_SENT,

  /** Reads served under a lease, without a round of heartbeats. */
  LEASE_READS,
  /** Changes of a replica's term. */
  TERM_CHANGES,
  /** Transfers of leadership after which a new term began. */
  LEADERSHIP_TRANSFERS,
  /** Transfers of leadership in which nobody took over. */
  LEADERSHIP_TRANSFERS_FAILED,
  /** Snapshots written. */
  SNAPSHOTS_TAKEN,
  /** Failed attempts to write a snapshot. */
  SNAPSHOTS_FAILED,
  /** Bytes of the snapshots written. */
  SNAPSHOT_BYTES_WRITTEN,
  /** Snapshots delivered to another replica. */
  SNAPSHOTS_SENT,
  /** Failed attempts to send a snapshot. */
  SNAPSHOT_SENDS_FAILED,
  /** Snapshots received whole. */
  SNAPSHOTS_RECEIVED,
  /** Failed attempts to receive a snapshot. */
  SNAPSHOT_RECEIVES_FAILED,
  /** Deletions of the log behind a snapshot. */
  COMPACTIONS,
  /** Failed deletions of the log. */
  COMPACTIONS_FAILED,
  /** Crashes after which a replica is started again. */
  REPLICA_CRASHES,
  /** Splits that ended while this node led the system partition. */
  SPLITS,
  /** Splits that were given up meanwhile. */
  SPLITS_GIVEN_UP,
  /** Merges that ended while this node led the system partition. */
  MERGES,
  /** Merges that were given up meanwhile. */
  MERGES_GIVEN_UP,
  /** Moves of replicas that this node has brought to their end. */
  MOVES,
  /** Moves that it has given up. */
  MOVES_GIVEN_UP,

  /** Rounds of the log archive on this node that have stored a restore point. */
  ARCHIVE_POINTS,

  /** Rounds of the log archive on this node that have given no restore point. */
  ARCHIVE_ROUNDS_WITHOUT_POINT,

  /** Bytes of the segments and bases that this node has stored in the log archive. */
  ARCHIVE_BYTES,

  /** Pairs of keys whose last mark a leader on this node has had deleted. */
  FORGOTTEN_PAIRS
}
