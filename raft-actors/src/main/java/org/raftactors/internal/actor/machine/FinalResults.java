package org.raftactors.internal.actor.machine;

import org.apache.pekko.annotation.InternalApi;

/**
 * Marks a storage adapter whose {@code endBatch} runs no code of the application, and so changes no
 * result. An application's wrapper hides the mark, since its own {@code endBatch} may do that.
 */
@InternalApi
public interface FinalResults {}
