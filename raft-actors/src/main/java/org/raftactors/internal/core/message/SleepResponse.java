package org.raftactors.internal.core.message;

/**
 * Answers a {@link SleepRequest}. A follower that has not applied everything yet sends none.
 *
 * @param term the follower's term
 * @param round of the request
 * @param agreed true if the follower sleeps; false if it has to stay awake
 */
public record SleepResponse(long term, long round, boolean agreed) implements RaftMessage {}
