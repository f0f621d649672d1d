package org.raftactors.internal.core;

/** A proposal that a leader has admitted, and not yet appended. */
final class Gathered {
  final Proposal proposal;
  final long admittedAt;

  /** It was in a void round, which may have changed its decoded command. */
  boolean mayHaveRun;

  Gathered(Proposal proposal, long admittedAt) {
    this.proposal = proposal;
    this.admittedAt = admittedAt;
  }
}
