/**
 * The store for the snapshots of a replica, which the setting {@code
 * raft-actors.partition.snapshot-store} selects.
 */
@NullMarked
package org.raftactors.snapshot;

import org.jspecify.annotations.NullMarked;
