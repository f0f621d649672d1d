package org.raftactors.cluster;

/**
 * Marks a command that does no harm if it is applied twice, for example because the state machine
 * recognizes its retries. The mark is for readers, and the library ignores it.
 */
public interface IdempotentCommand {}
