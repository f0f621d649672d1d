package org.raftactors.internal.core;

import org.raftactors.internal.core.membership.Fence;

/** Answer to a change of the fence. The request is repeated until it is {@link Decided}. */
public sealed interface ReshapeAnswer {

  /**
   * The expected generation has ended for good, by this change or by another.
   *
   * @param fence the committed fence, which tells by which
   */
  record Decided(Fence fence) implements ReshapeAnswer {}

  /** The change is appended and may still be undone, or it has to wait. */
  record InProgress() implements ReshapeAnswer {}

  /** Another replica leads, or none does. */
  record NotLeader() implements ReshapeAnswer {}

  /**
   * The change does not fit this log.
   *
   * @param reason in words
   */
  record Refused(String reason) implements ReshapeAnswer {}
}
