package org.raftactors.examples.recipes;

import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;

/** Turns every outcome without a result into an exception, for steps that are safe to retry. */
final class Outcomes {

  private Outcomes() {}

  /** An exception from this method does not mean that the command was not applied. */
  static <R> R committed(ProposalResult<R> outcome) {
    if (outcome instanceof ProposalResult.Committed<R> committed) {
      return committed.result();
    }
    throw new IllegalStateException("the command is not known to be committed: " + outcome);
  }

  static <R> R answered(ReadResult<R> outcome) {
    if (outcome instanceof ReadResult.Answered<R> answered) {
      return answered.result();
    }
    throw new IllegalStateException("the query was not answered: " + outcome);
  }
}
