/**
 * Lasting losses, recoveries, restores and second clusters, which all give a run further clusters.
 *
 * <p>Nodes change their addresses, alone or all at once, and a node may take the old address of
 * another node. A second cluster with the same actor system name may start at the address of a dead
 * node, empty or from a backup.
 *
 * <p>Machines are also lost for good. A lost minority is replaced at the end of the run. After the
 * loss of a majority, the operator recovers the cluster with {@code ClusterRecovery}. After the
 * loss of all machines, the operator restores a backup on one to four new machines, from a file or
 * through a {@code Standby}. Kills and power cuts interrupt these commands. Triggers aim a loss at
 * splits and merges, and a second loss at a recovered partition that still has only one replica.
 * Lost machines may come back and continue as the old cluster. They must not affect the new
 * cluster, and they must stop when they hear from a recovered node.
 */
package org.raftactors.cluster.nodesim.losses;
