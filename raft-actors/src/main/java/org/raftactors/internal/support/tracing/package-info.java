/**
 * Makes the spans of sampled requests, without knowing a tracing library.
 *
 * <p>A command's trace reaches its leader beside the command, so the request in the log is the same
 * with and without it. Only a message or a call that the command makes stores a trace, until that
 * message is settled or that call has ended.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support.tracing;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
