package org.raftactors.internal.core.message;

/**
 * Wakes a voter: the sender needs a leader.
 *
 * @param term the sender's term, which the receiver does not enter
 */
public record Wake(long term) implements RaftMessage {}
