package org.raftactors.internal.actor.lookup;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.reshape.ReshapeWatch;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.util.KeySpace;

/**
 * What a node tells one of its replicas, and does for it. The defaults describe a replica without a
 * node.
 */
public interface ReplicaNode {

  /** Stands in for the node of a group's replica, or of a plain actor. */
  ReplicaNode NONE = new ReplicaNode() {};

  /**
   * Tells whether the replica waits with its start until it is needed. Never changes.
   *
   * @return empty if it starts with its actor
   */
  default Optional<DeferredStart> deferredStart() {
    return Optional.empty();
  }

  /**
   * Gives the keys that the partition was created with, which {@link
   * org.raftactors.ApplyContext#owns} uses until a split or merge changes them. It is the same for
   * all replicas, and never changes.
   *
   * @return empty if the partition owns every key
   */
  default Optional<KeyRange> initialRange() {
    return Optional.empty();
  }

  /**
   * Gives the key space for {@link org.raftactors.ReplicaContext#keySpace()}. It is the same for
   * all replicas, and never changes.
   *
   * @return by default that of {@link #initialRange()}, or else a key space of one partition
   */
  default KeySpace keySpace() {
    return initialRange().map(KeyRange::space).orElseGet(() -> new KeySpace(1));
  }

  /**
   * Tells whether the replica stands in the very first election of its partition without waiting
   * for a timeout. Asked at each start, and without effect once the replica has seen an election.
   *
   * @return true at one of the voters, so that a new partition serves sooner
   */
  default boolean campaignsFirst() {
    return false;
  }

  /**
   * Tells whether the others should lead rather than this replica. It then lets three election
   * time-outs pass before it campaigns. Asked often, on the replica's thread, so without I/O.
   *
   * @return true during maintenance of its node
   */
  default boolean isDrained() {
    return false;
  }

  /**
   * Tells whether the snapshot at {@link org.raftactors.ReplicaSpec#beginning()} held request ids,
   * tickets or timers. Asked at a start, on any thread.
   *
   * @return true if the replica cannot do without a snapshot, even with storage of its own. Only a
   *     node can rule that out
   */
  default boolean beganWithExactlyOnceState() {
    return true;
  }

  /**
   * Names the node. The earlier and later replicas of a partition on one node share the storage of
   * their state machines, so each is made only after the one before is closed. Never changes.
   *
   * @return empty if there is no node, and so no operator
   */
  default Optional<String> id() {
    return Optional.empty();
  }

  /**
   * Gives the format level of the node's cluster, which never falls. Asked often, on any thread.
   *
   * @return the level of the node's present map
   */
  default int formatLevel() {
    return FormatLevel.BASE;
  }

  /**
   * Tells when the replica may make its state machine. Until then, the replica votes and stores
   * entries and snapshots, but calls no code of the application. Asked at each of its starts.
   *
   * @return completed when the state machine's storage belongs to this replica
   */
  default CompletionStage<Done> machineMayStart() {
    return CompletableFuture.completedStage(Done.done());
  }

  /**
   * Returns the watch that wakes the replica. Asked at each of its starts.
   *
   * @return empty if there is none: then the replica never sleeps
   */
  default Optional<SleepWatch> sleepWatch() {
    return Optional.empty();
  }

  /**
   * Returns the watch that takes part in splits and merges. Never changes.
   *
   * @return {@link ReshapeWatch#NONE} if there is none
   */
  default ReshapeWatch reshapeWatch() {
    return ReshapeWatch.NONE;
  }

  /**
   * Tells whether the replica founds a partition that was just split off here. Never changes.
   *
   * @return empty if it goes by its journal, or waits for a snapshot of its leader
   */
  default Optional<Birth> birth() {
    return Optional.empty();
  }
}
