/** The models of the network, of Artery, of the replication links and of Pekko Cluster. */
package org.raftactors.cluster.nodesim.network;
