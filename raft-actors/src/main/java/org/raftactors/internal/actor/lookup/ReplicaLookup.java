package org.raftactors.internal.actor.lookup;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.KeyRange;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.reshape.ReshapeWatch;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.support.format.Feature;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Tells a replica where the others of its partition are, also those that become members later. A
 * {@link org.raftactors.Connect} counts for more.
 */
@FunctionalInterface
public interface ReplicaLookup {

  /** Knows nobody: then replicas learn of each other by {@link org.raftactors.Connect}. */
  ReplicaLookup NONE = replica -> Optional.empty();

  /**
   * Finds a replica. Asked again and again, since it may move; on the replica's thread, so without
   * I/O.
   *
   * @param replica another member of the partition
   * @return its {@link RaftPartition}, empty if that is not known now
   */
  Optional<ActorRef<RaftPartition.Command>> find(ReplicaId replica);

  /**
   * Tells whether a test has cut two replicas off from each other. This method is internal. Asked
   * as {@link #find} is.
   *
   * @param from the sender of a message
   * @param to its receiver
   * @return true if the message is to be lost
   */
  default boolean isCut(ReplicaId from, ReplicaId to) {
    return false;
  }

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
   * time-outs pass before it campaigns. Asked as {@link #find} is.
   *
   * @return true during maintenance of its node
   */
  default boolean isDrained() {
    return false;
  }

  /**
   * Tells whether the replica may take a {@link
   * org.raftactors.internal.support.requests.ProposeExactlyOnce}, whatever {@code
   * raft-actors.partition.hosted-entries} says. Asked as {@link #find} is.
   *
   * @return true once the release of every replica can read such entries
   */
  default boolean admitsHostedEntries() {
    return false;
  }

  /**
   * Tells whether the replica may write entries that releases before 0.3.0 cannot read. Asked as
   * {@link #find} is.
   *
   * @return true once no replica can run an older release any more
   */
  default boolean admitsThirdReleaseEntries() {
    return false;
  }

  /**
   * Tells whether the replica may store its log in formats that releases before 0.4.0 cannot read.
   * Only then does it check a replay against what it wrote before. Asked as {@link #find} is.
   *
   * @return true once the replica will not be started with an older release any more
   */
  default boolean admitsFourthReleaseFormats() {
    return false;
  }

  /**
   * Tells whether the replica may use a feature. This method is internal. Asked as {@link #find}
   * is.
   *
   * @param feature something that an earlier release cannot read
   * @return by default the answer of the public method that covers the feature. Of the later
   *     features, only recording is allowed, because its application has asked for it
   */
  default boolean allows(Feature feature) {
    return switch (feature.level()) {
      case 1, 2 -> admitsHostedEntries();
      case 3, 4 -> admitsThirdReleaseEntries();
      case 5 -> admitsFourthReleaseFormats();
      default -> feature == Feature.RECORDING;
    };
  }

  /**
   * Learns that the replica cannot do without a feature. This method is internal. Called as {@link
   * #holdsExactlyOnceState} is.
   *
   * @param feature something that an earlier release cannot read
   */
  default void needs(Feature feature) {}

  /**
   * Tells whether the snapshot at {@link org.raftactors.ReplicaSpec#beginning()} held request ids,
   * tickets or timers. Asked at a start, on any thread.
   *
   * @return true if the replica cannot do without a snapshot, even with storage of its own
   */
  default boolean beganWithExactlyOnceState() {
    return false;
  }

  /**
   * Learns that the replica has applied an exactly-once entry, or restored a snapshot with what
   * such entries left: an older release cannot take its place. Called on any thread, perhaps
   * repeatedly.
   */
  default void holdsExactlyOnceState() {}

  /**
   * Learns that the replica holds request ids, timers, refusals or entries that releases before
   * 0.3.0 cannot read. Called as {@link #holdsExactlyOnceState} is.
   */
  default void holdsThirdReleaseState() {}

  /**
   * Names the node of a replica that shares the state machine's own storage with the earlier and
   * later replicas of its partition on that node. They take turns: a state machine is made only
   * after that of the replica before is closed. Never changes.
   *
   * @return empty if the replica shares its storage with no other
   */
  default Optional<String> node() {
    return Optional.empty();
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
   * Names the node that wakes the replica. Asked at each of its starts.
   *
   * @return empty if there is none: then the replica never sleeps
   */
  default Optional<SleepWatch> sleepWatch() {
    return Optional.empty();
  }

  /**
   * Names the node that takes part in splits and merges. Never changes.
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
