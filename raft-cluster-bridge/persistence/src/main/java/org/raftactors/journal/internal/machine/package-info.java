/**
 * The journal's state machine, with its commands, queries and rows. Events, snapshots and durable
 * states are only bytes here; the plugins serialize them.
 */
@InternalApi
@NullMarked
package org.raftactors.journal.internal.machine;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
