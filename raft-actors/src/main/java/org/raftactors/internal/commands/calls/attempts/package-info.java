/**
 * Runs the handlers of committed calls, and takes their outcomes to the log. Nothing here is
 * durable: a call is attempted again for as long as its row exists.
 *
 * <p>Each leader has a {@code CallSweep}, which hands the calls of its partition to the node. The
 * node has a {@code CallRunner} for each kind, with places and threads of its own, and with a
 * {@code CallQueue} for each leader. Calls that are younger than a minute wait in that queue while
 * it has room. All others wait only on disk, and {@code OldCalls} knows where to look for them.
 * Keys take turns in both places, and {@code Places} bounds the share of each. An attempt belongs
 * to the node, so its outcome is still sent after its leader has gone.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.calls.attempts;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
