package org.raftactors.internal.support.requests;

import java.util.List;
import org.raftactors.ProposalResult;

/**
 * The outcomes of consecutive requests of a {@link ProposeExactlyOnce}. {@code Rejected} and {@code
 * Unknown} speak for this copy of a request only. {@code Committed} says that its entry is in the
 * log; its bytes say what was decided there, which may be that nothing was applied.
 *
 * @param batch the id of the {@link ProposeExactlyOnce}
 * @param first the place there of the request that the first outcome is of, from 0
 * @param results the outcomes, at least one
 */
public record ExactlyOnceResult(long batch, int first, List<ProposalResult<byte[]>> results) {

  /**
   * Copies the list.
   *
   * @param batch the id of the {@link ProposeExactlyOnce}
   * @param first the place of the first outcome
   * @param results the outcomes
   * @throws IllegalArgumentException naming the value and the rule
   */
  public ExactlyOnceResult {
    results = List.copyOf(results);
    if (first < 0 || results.isEmpty()) {
      throw new IllegalArgumentException(
          results.size() + " results from " + first + ": must be at least one, from 0 or later");
    }
  }
}
