/**
 * Recovery of a cluster that has lost a majority of its nodes for good. It begins at {@link
 * org.raftactors.cluster.recovery.ClusterRecovery}.
 */
@NullMarked
package org.raftactors.cluster.recovery;

import org.jspecify.annotations.NullMarked;
