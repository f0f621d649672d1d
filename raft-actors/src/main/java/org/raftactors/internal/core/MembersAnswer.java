package org.raftactors.internal.core;

import org.raftactors.core.membership.ReplicaId;

/**
 * Answer to a request to change the members of a partition. Requests are repeated until one is
 * {@link Done}: each tells the members that are wanted, and changes nothing if they are there.
 */
public sealed interface MembersAnswer {

  /**
   * The wanted members are committed, and nothing else is under way.
   *
   * @param index the entry that states them, or the base of the log
   */
  record Done(long index) implements MembersAnswer {}

  /** A change is appended, but may still be undone. */
  record InProgress() implements MembersAnswer {}

  /** Another replica leads, or none does. */
  record NotLeader() implements MembersAnswer {}

  /**
   * Members have changed since the request was made.
   *
   * @param index the latest configuration, which is committed
   */
  record Stale(long index) implements MembersAnswer {}

  /**
   * A replica lacks too much of the log to become a voter.
   *
   * @param replica the first such replica
   * @param bytes at least as much is missing there
   */
  record NotCaughtUp(ReplicaId replica, long bytes) implements MembersAnswer {}

  /**
   * The request can never succeed as it is.
   *
   * @param reason in words
   */
  record Refused(String reason) implements MembersAnswer {}
}
