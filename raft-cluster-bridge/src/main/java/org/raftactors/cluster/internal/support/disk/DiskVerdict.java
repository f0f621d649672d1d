package org.raftactors.cluster.internal.support.disk;

import java.time.Duration;
import java.util.Arrays;

/**
 * What the disk of a node allows the replicas there to do. Each node judges its own disk, and tells
 * the other nodes. The verdicts are ordered by how well the node can lead, beginning with the best.
 * A verdict is advice, and decides about no quorum.
 *
 * <p>{@link OwnDisk} gives the verdict. It knows three ways in which a disk can be slow:
 *
 * <ul>
 *   <li>The disk is {@link #SLUGGISH} if {@link DiskWatch} finds its syncs much slower than those
 *       of the other nodes. Leader balancing then moves the node's leaderships away.
 *   <li>The disk is also {@link #SLUGGISH} if its syncs take {@link #SLUGGISH_SYNC} on average.
 *       That alone moves nothing, but {@code explain} warns.
 *   <li>The disk is {@link #SLOW} if its syncs take a quarter of an election timeout on average,
 *       and at least {@link #SLUGGISH_SYNC}. It is also slow while one write has been in flight for
 *       {@link #HANGING_WRITE}, and for twice the usual time. Routing, placement and hand-over then
 *       avoid the node.
 * </ul>
 *
 * <p>As its disk fills, a node passes through three stages:
 *
 * <ul>
 *   <li>With less than {@code min-free-disk} free, its leaders reject new writes with {@code
 *       NO_SPACE}, except in the system partition. Its followers still store entries, and all its
 *       replicas take snapshots early, so that their logs shrink. After about 2 s, the node
 *       transfers its leaderships to nodes that have room, even if nobody writes. If no node is
 *       known to have room, a leader that rejects writes or has a due timer tries the other voters
 *       in turn, at growing intervals.
 *   <li>With less than half of that, its followers store no commands, the system partition accepts
 *       no changes here, and the node writes no snapshots. It still votes, serves reads, and
 *       deletes obsolete logs and snapshots. A leader also rejects the writes that it has accepted
 *       and not yet added to its log. If a majority of a partition's voters is in this stage while
 *       its leader has room, writes end as unknown. If the disk fills so fast that the node skips
 *       the first stage, the store refuses commands that a replica was about to store. That replica
 *       restarts, and these writes end as unknown, too.
 *   <li>With no space left, the store closes, and the writes in flight end as unknown. The store
 *       opens again when there is room. A node that starts on a full disk waits for room, but may
 *       exit with code 75 first if the disk fills up in the middle of its start.
 * </ul>
 *
 * <p>A node with a very slow disk gets new replicas only if no other node can take them. A node
 * that is short of space, with less than {@code min-free-disk} free, gets no new replicas, and its
 * leaderships move to nodes with room. Below half of that reserve, the disk is full, and the node's
 * voters also move after {@code repair-after}. A node whose disk hangs or fails loses its
 * leaderships, and is treated like a silent node.
 */
public enum DiskVerdict {
  /** No trouble is known. */
  GOOD("has a working disk"),
  /** Syncs are slow enough for clients to notice, or much slower than on the other nodes. */
  SLUGGISH("has a slow disk"),
  /** Syncs are so slow that a partition which depends on this disk may not keep a leader. */
  SLOW("has a very slow disk"),
  /** Followers store writes, but only the system partition's leader accepts new writes. */
  LOW("is short of disk space"),
  /** Both {@link #LOW} and {@link #SLOW} apply. */
  LOW_AND_SLOW("is short of disk space, and has a very slow disk"),
  /** The replicas store no commands. */
  FULL("has a full disk"),
  /** A write has been in flight for an election timeout, and at least {@link #HANGING_WRITE}. */
  HANGING("has a disk that hangs"),
  /** The store is not open, or its latest write has failed, although the disk has room. */
  FAILED("has a failing disk");

  /** The mean time of syncs that makes a disk sluggish: ten times what a spinning disk needs. */
  public static final Duration SLUGGISH_SYNC = Duration.ofMillis(100);

  /** The least age from which a write in flight counts as hanging. */
  public static final Duration HANGING_WRITE = Duration.ofSeconds(1);

  private final String text;

  DiskVerdict(String text) {
    this.text = text;
  }

  /** Reads the name of a verdict. A name from a later release tells of no known trouble. */
  static DiskVerdict named(String name) {
    return Arrays.stream(values()).filter(each -> each.name().equals(name)).findAny().orElse(GOOD);
  }

  /** Tells whether a leader on this disk accepts writes. */
  public boolean takesWrites() {
    return compareTo(LOW) < 0;
  }

  /** Tells whether a follower on this disk stores writes, however slowly. */
  public boolean stores() {
    return compareTo(FULL) < 0;
  }

  /** Tells whether the disk works, but too slowly for a partition to depend on it. */
  public boolean isSlow() {
    return this == SLOW || this == LOW_AND_SLOW;
  }

  /** Tells whether the disk stores not even a vote, so that its node is as good as silent. */
  public boolean isBroken() {
    return this == HANGING || this == FAILED;
  }

  /** Returns words that follow the name of the node, as in "has a full disk". */
  public String text() {
    return text;
  }
}
