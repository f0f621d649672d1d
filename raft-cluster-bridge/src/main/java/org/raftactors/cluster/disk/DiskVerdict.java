package org.raftactors.cluster.disk;

import java.time.Duration;
import java.util.Arrays;

/**
 * What the disk of a node allows the replicas there to do. Each node judges its own disk, and tells
 * the other nodes. The verdicts are ordered by how well the node can lead, beginning with the best.
 * A verdict is advice, and decides about no quorum.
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
