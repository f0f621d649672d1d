package org.raftactors.cluster.internal.client.plain;

import org.raftactors.ProposalResult;
import org.raftactors.core.membership.ReplicaId;

/** Requests of a {@link ProposalPipeline} to its owner. */
interface PipelineEffects {

  /**
   * Tells whether the link to a replica takes another message. If not, call {@link
   * ProposalPipeline#flush} when it may, and report who leads while the link is silent.
   */
  default boolean hasRoom(ReplicaId to) {
    return true;
  }

  /** Returns {@code WriteLink.timeWhenFull} for the link to a replica. */
  default long timeWhenFull(ReplicaId to) {
    return 0;
  }

  /** Tells whether a replica is no longer reached on the way that the batches in flight took. */
  default boolean hasChangedWay(ReplicaId to) {
    return false;
  }

  /** Tells whether the way of the batches in flight takes so many more bytes. */
  default boolean mayFollow(long bytes) {
    return true;
  }

  /**
   * Tells whether the batches in flight or their answers may be lost, even if the leader is heard.
   */
  default boolean isWayInDoubt() {
    return false;
  }

  /** Tells whether that doubt is final, because a connection of their way has closed. */
  default boolean isWayBroken() {
    return false;
  }

  /** Send it, and report the answers as they come. */
  void send(ProposalBatch batch);

  /** No answer to it is waited for any more. */
  void settled(ProposalBatch batch);

  /** Call {@link ProposalPipeline#flush} as soon as a thread is free for it. */
  void flushSoon();

  /** This is its outcome. */
  void complete(PendingProposal proposal, ProposalResult<byte[]> result);

  /** Ask all replicas how they are, and report what they say. */
  void look();

  /** Ask only the replica on this node, which costs next to nothing. */
  void lookHere();

  /** Tell whether the partition is being split or merged. */
  boolean isReshaping();
}
