package org.raftactors.internal.support.requests;

import java.util.Optional;
import org.raftactors.core.membership.ReplicaId;

/** The answer to {@link Reshape}. Only {@link Decided} speaks for all copies of the request. */
public sealed interface ReshapeResult {

  /**
   * The expected generation has ended for good, by this change or by another. Every replica that
   * knows so tells it, also after its log was compacted.
   *
   * @param generation the committed generation, which tells by which change
   * @param sealed true if the partition is sealed in it
   */
  record Decided(long generation, boolean sealed) implements ReshapeResult {}

  /** The change may still be undone, or has to wait for another: ask again soon. */
  record InProgress() implements ReshapeResult {}

  /**
   * The replica does not lead, or has stopped.
   *
   * @param leader the replica to ask, if it is known
   */
  record NotLeader(Optional<ReplicaId> leader) implements ReshapeResult {}

  /**
   * The change does not fit the partition as this leader knows it.
   *
   * @param reason in words
   */
  record Refused(String reason) implements ReshapeResult {}
}
