package org.raftactors.internal.core.reshape;

import java.util.Optional;
import org.raftactors.internal.core.membership.Fence;

/**
 * A compare-and-set of the generation. Of all changes that expect one generation, at most one is
 * ever committed. If each names another new generation, the committed one tells which that was.
 *
 * @param expectedGeneration the generation that the partition must have
 * @param generation the generation afterwards
 * @param attachment the split, seal or absorption; empty to give a plan up, which also opens a
 *     sealed partition
 */
public record FenceChange(
    long expectedGeneration, long generation, Optional<Attachment> attachment) {

  /**
   * Refuses a generation that does not rise.
   *
   * @param expectedGeneration at least 1
   * @param generation above the expected one
   * @param attachment empty to give a plan up
   */
  public FenceChange {
    if (expectedGeneration < 1 || generation <= expectedGeneration) {
      throw new IllegalArgumentException(
          "generation %d after %d: generations begin at 1 and must rise"
              .formatted(generation, expectedGeneration));
    }
  }

  /** {@return the fence afterwards} */
  public Fence fence() {
    return new Fence(generation, attachment.orElse(null) instanceof Attachment.Seal);
  }
}
