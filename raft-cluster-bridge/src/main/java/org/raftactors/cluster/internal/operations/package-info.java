/** Backups, moves, splits, merges and reports. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
