/** The rules of the lease: its state machine, and what a holder does. No actor system is needed. */
@InternalApi
@NullMarked
package org.raftactors.journal.internal.lease;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
