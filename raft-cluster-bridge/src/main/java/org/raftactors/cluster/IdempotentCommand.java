package org.raftactors.cluster;

/**
 * Marks a command that does no harm if it is applied twice, for example because the state machine
 * recognizes its retries. A {@link RaftClient} does not warn if such a command is proposed without
 * a request id. The mark changes nothing else.
 */
public interface IdempotentCommand {}
