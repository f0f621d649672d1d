/**
 * Durable state, and the order in which it becomes so: the one event that is written, the state
 * that it adds up to, the pipeline of writes, and the outbox that holds promises back until the
 * write they depend on is done.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.core.write;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
