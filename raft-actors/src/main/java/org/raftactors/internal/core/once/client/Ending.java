package org.raftactors.internal.core.once.client;

/** The end of a request that has no result. */
public enum Ending {
  /** No copy was applied, and none will be. */
  REFUSED,
  /** A copy may have been applied, or may still be. */
  IN_DOUBT
}
