/** The operator, who changes the cluster through its public API, and who makes mistakes. */
package org.raftactors.cluster.nodesim.operator;
