package org.raftactors.cluster.internal.client;

/**
 * Marks a command or query that serves no caller, such as a periodic poll. The metrics of a {@link
 * org.raftactors.cluster.RaftClient} count it like the library's own requests. This applies to
 * proposals without a request id or session, and to reads by key.
 */
public interface BackgroundRequest {}
