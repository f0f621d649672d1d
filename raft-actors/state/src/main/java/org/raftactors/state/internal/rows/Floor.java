package org.raftactors.state.internal.rows;

import org.raftactors.internal.core.post.Letter;

/**
 * Stands in for the marks that a partition has deleted. Replicas must decide alike, so these rules
 * can never change.
 *
 * <p>Within one cluster, a target forgets a letter only after its sender has deleted it. So a
 * letter that still waits can have been received only if an earlier cluster has forgotten it. A
 * cluster that a restore or a recovery has made therefore notes the floor that it has inherited.
 *
 * <p>The leaders of an uneven cluster name that cluster in each packet that forgets pairs, by a
 * last letter with the stage {@code PROPOSER}.
 *
 * @param millis is at least the time of every deleted mark
 * @param cluster the last such cluster that has raised the floor, or {@link Letter#NO_CLUSTER}
 * @param inherited is at least the time of every mark that was deleted before that cluster began
 */
record Floor(long millis, long cluster, long inherited) {

  static final Floor NONE = of(Letter.NO_FLOOR);

  static Floor of(long millis) {
    return new Floor(millis, Letter.NO_CLUSTER, Letter.NO_FLOOR);
  }

  boolean exists() {
    return millis != Letter.NO_FLOOR;
  }

  boolean namesCluster() {
    return cluster != Letter.NO_CLUSTER;
  }

  /** Returns the floor after a deletion, which may name the cluster that has proposed it. */
  Floor raisedTo(long least, long proposer) {
    return proposer == Letter.NO_CLUSTER || proposer == cluster
        ? new Floor(Math.max(millis, least), cluster, inherited)
        : new Floor(Math.max(millis, least), proposer, millis);
  }

  /**
   * Unites two floors. Either cluster would be safe, because the whole floor of the other part
   * counts as inherited. The cluster of the higher floor leaves fewer letters in doubt.
   */
  Floor mergedWith(Floor other) {
    if (other.millis > millis) {
      return other.mergedWith(this);
    }
    long before = other.cluster == cluster ? other.inherited : other.millis;
    return namesCluster() ? new Floor(millis, cluster, Math.max(inherited, before)) : this;
  }

  /** Returns the mark of a pair for which the partition stores none. */
  Letter markOf(Letter pair) {
    return namesCluster() ? pair.absent(millis, cluster, inherited) : pair.absent(millis);
  }
}
