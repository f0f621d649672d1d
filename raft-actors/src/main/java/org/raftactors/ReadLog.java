package org.raftactors;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Reads one page of the commands that a replica has applied. Entries without effect are left out.
 * Any replica can be asked, each is at another index; what one gives for an index, every other
 * gives too.
 *
 * <p>A request also holds the log: until {@code holdFor} has passed, or the same reader asks again,
 * this replica keeps its log from {@code fromIndex} on, whatever snapshots it takes, up to {@code
 * raft-actors.partition.log-kept-for-readers-bytes}. Holds are not durable: after a restart of the
 * replica, ask again before much is written. A replica that was so far behind that the leader sent
 * it a snapshot has no log before that, held or not.
 *
 * <p>To keep the hold, ask again within {@code holdFor}, from the {@link LogPage#nextIndex} of the
 * last page, even if that page was empty.
 *
 * @param reader name of who reads, of at most 200 characters; one hold and one open request for
 *     each, up to {@code raft-actors.partition.log-readers} names
 * @param fromIndex the first index that is wanted, from 1
 * @param maxBytes maximum size of the commands, from 1; the replica may give less, but always one
 *     command or batch if there is one
 * @param holdFor time for which the log is held, at most 365 days; zero ends this reader's hold
 * @param replyTo gets the answer
 * @deprecated Use {@link RaftStreams}, which fetches the pages, holds the log, and changes to
 *     another replica after a failure. Replicas keep answering this message.
 */
@Deprecated(since = "0.4.0")
public record ReadLog(
    String reader, long fromIndex, int maxBytes, Duration holdFor, ActorRef<LogPage> replyTo)
    implements RaftPartition.Command, CborMessage {

  private static final int LONGEST_NAME = 200;
  private static final Duration LONGEST_HOLD = Duration.ofDays(365);

  /**
   * Checks what is asked for.
   *
   * @param reader name of the reader
   * @param fromIndex the first index that is wanted
   * @param maxBytes maximum size of the commands
   * @param holdFor time for which the log is held
   * @param replyTo gets the answer
   * @throws IllegalArgumentException naming the value and the rule
   */
  public ReadLog {
    check(
        !reader.isBlank() && reader.length() <= LONGEST_NAME,
        "reader = \"" + reader + "\": must have 1 to " + LONGEST_NAME + " characters");
    check(fromIndex >= 1, "fromIndex = " + fromIndex + ": must be at least 1");
    check(maxBytes >= 1, "maxBytes = " + maxBytes + ": must be at least 1");
    check(
        !holdFor.isNegative() && holdFor.compareTo(LONGEST_HOLD) <= 0,
        "holdFor = " + holdFor + ": must be from zero to 365 days");
  }

  private static void check(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }
}
