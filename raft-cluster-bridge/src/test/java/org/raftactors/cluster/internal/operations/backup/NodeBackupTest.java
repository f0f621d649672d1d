package org.raftactors.cluster.internal.operations.backup;



/** Choice of the nodes that a backup has its snapshots from. */
class NodeBackupTest {}
