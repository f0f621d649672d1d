package org.raftactors.internal.support.requests;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.FenceChange;

/**
 * Asks a leader to split, seal or absorb, or to give that up. Repeat it until the answer is {@link
 * ReshapeResult.Decided}; a late copy changes nothing.
 *
 * <p>Nodes send it as one step of a plan in the map of their cluster. Applications ask the cluster
 * for a split or a merge instead.
 *
 * @param change the generation that is expected, and what follows
 * @param replyTo gets the answer
 */
public record Reshape(FenceChange change, ActorRef<ReshapeResult> replyTo)
    implements RaftPartition.Command {

  /**
   * Makes the change from its parts.
   *
   * @param expectedGeneration the generation that the partition must have
   * @param generation the generation afterwards
   * @param attachment empty to give a plan up
   * @param replyTo gets the answer
   */
  public Reshape(
      long expectedGeneration,
      long generation,
      Optional<Attachment> attachment,
      ActorRef<ReshapeResult> replyTo) {
    this(new FenceChange(expectedGeneration, generation, attachment), replyTo);
  }
}
