/** The mailbox that limits recoveries. It cannot move, because settings have its name. */
@InternalApi
@NullMarked
package org.raftactors.journal.connection;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
