/** Makes a state machine of a {@code DiskMachine}: its rows, records, batches and snapshots. */
@InternalApi
@NullMarked
package org.raftactors.state.internal.rows;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
