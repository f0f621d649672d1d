package org.raftactors.testkit;

/** A feature that a simulation uses besides plain proposals and reads. More may be added. */
public enum Feature {
  /** Commands go through a session, several at a time, and are repeated until they are answered. */
  SESSIONS,
  /** Commands carry a request id, and are repeated until they are answered. */
  REQUEST_IDS,
  /** Commands are prepared, and later committed or rolled back. Some tickets expire first. */
  TICKETS,
  /** Commands are applied by timers. Some timers are cancelled. */
  TIMERS,
  /** Most reads ask for a lease, which the replicas are set to hold. */
  LEASE_READS,
  /** Some reads go to any replica, with the token of their client's last answer. */
  TOKEN_READS,
  /** Two streams follow the log, and resume from their last token now and then. */
  STREAMS,
  /** The partition falls asleep between requests, in two of three runs. */
  SLEEP
}
