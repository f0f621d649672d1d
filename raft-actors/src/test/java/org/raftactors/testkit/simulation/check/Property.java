package org.raftactors.testkit.simulation.check;

/** Properties that must hold. Each violation names the one that did not. */
public enum Property {
  /** At most one leader in a term (Raft figure 3). */
  ELECTION_SAFETY,
  /** A leader has the durable votes of a majority of its term. */
  ELECTED_BY_QUORUM,
  /** Nobody helps a candidate whose log ends before its own (Raft 5.4.1). */
  ELECTION_RESTRICTION,
  /**
   * Only voters campaign, or who holds what they lack; with the pre-votes of a majority, or because
   * their leader says so.
   */
  MANDATE_TO_CAMPAIGN,
  /** A replica supports no candidate while it hears another leader or its own disk hangs. */
  STICKINESS,
  /** A leader that no majority answers for an election time-out leads no longer. */
  CHECK_QUORUM,
  /** Newer terms are adopted, older ones told so; what belongs to an older one counts nothing. */
  TERMS_RESPECTED,
  /** A replica votes for one candidate in a term, also across its crashes. */
  ONE_VOTE_PER_TERM,
  /** A leader only appends to its log (Raft figure 3). */
  LEADER_APPEND_ONLY,
  /** Entries with the same index and term are equal, and so is all before them (Raft figure 3). */
  LOG_MATCHING,
  /** A leader has everything that leaders of earlier terms have committed (Raft figure 3). */
  LEADER_COMPLETENESS,
  /** All replicas apply the same entries in the same order (Raft figure 3). */
  STATE_MACHINE_SAFETY,
  /** A new commit index is on the disks of a majority, and of its leader's own term. */
  COMMITTED_ON_DURABLE_QUORUM,
  /** The committed entry at an index never changes. */
  COMMITTED_IMMUTABLE,
  /** Term, commit index and applied index of a replica never go back while it runs. */
  MONOTONIC,
  /** Applied entries are committed and durable on the replica; committed ones are in its log. */
  STATE_ORDER,
  /** Entries that a leader believes a follower to have are on the follower's disk. */
  MATCH_INDEX_TRUTH,
  /**
   * A linearizable read sees all that was committed anywhere when it was asked, one with a token
   * that entry.
   */
  READ_FLOOR,
  /**
   * A majority shows that it is in the leader's term after a linearizable read was asked, and
   * before it is served.
   */
  READ_CONFIRMED,
  /** A lease rests on promises of a quorum, which are kept; no later term is led while it lasts. */
  LEASE,
  /**
   * A replica sleeps only with a log that is matched, applied and committed, and wakes when needed.
   */
  SLEEP,
  /** A stale read is not older than its bound, as far as the replica's own clock can tell. */
  STALENESS,
  /** Leadership is handed over to a voter that has everything, within a time, or stays. */
  TRANSFER,
  /** A rejected proposal never takes effect; a committed one is exactly what was proposed. */
  PROPOSAL_OUTCOME,
  /** Every request gets one answer. */
  ONE_ANSWER,
  /** Nothing leaves a replica that promises what is not on its disk. */
  DURABLE_BEFORE_PROMISED,
  /** Entries and requests that a replica holds in memory stay within its settings. */
  BOUNDED_MEMORY,
  /** Replaying the journal gives what is in memory. */
  REPLAY,
  /** The members that a replica goes by are those that its log states last. */
  MEMBERS_OF_LOG,
  /** Members that were told to be in force are committed; a joint configuration ends by itself. */
  MEMBERS_TOLD,
  /** A snapshot holds what is committed up to its label, all of it and nothing else. */
  SNAPSHOT_TRUTH,
  /** A log's base is committed and in a kept snapshot; the log keeps no more than was asked for. */
  LOG_BASE,
  /** The core's own assertions. */
  CORE_INVARIANT,
  /** The core fails in another way. */
  CORE_FAILURE,
  /** Without faults everything comes to rest, and a majority without faults goes on. */
  LIVENESS,
  /** The clients' history could have happened one operation at a time. */
  LINEARIZABILITY
}
