package org.raftactors.internal.core.message;

/**
 * Answers a read index request, once the leader knows that it still led when the reads began.
 *
 * @param term the leader's term
 * @param readId the request's id
 * @param readIndex the read is linearizable once the sender has applied up to here; -1 if the
 *     receiver of the request does not lead
 */
public record ReadIndexResponse(long term, long readId, long readIndex) implements RaftMessage {}
