/** The requests of the simulated applications. */
package org.raftactors.cluster.nodesim.clients;
