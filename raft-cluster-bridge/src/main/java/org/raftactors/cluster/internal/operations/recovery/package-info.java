/**
 * Recovery of a cluster that has lost a majority of its nodes for good. It begins at {@link
 * org.raftactors.cluster.internal.operations.recovery.ClusterRecovery}.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.recovery;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
