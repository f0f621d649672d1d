/**
 * Makes a state machine of a {@code DiskMachine}: its rows, records, batches and snapshots.
 *
 * <p>A key's <i>position</i> is its hash. <i>Sections</i> keep the library's rows apart from those
 * of the application.
 */
@InternalApi
@NullMarked
package org.raftactors.state.internal.rows;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
