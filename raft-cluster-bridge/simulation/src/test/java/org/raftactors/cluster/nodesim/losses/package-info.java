/**
 * Lasting losses, recoveries, restores and second clusters, which all give a run further clusters.
 */
package org.raftactors.cluster.nodesim.losses;
