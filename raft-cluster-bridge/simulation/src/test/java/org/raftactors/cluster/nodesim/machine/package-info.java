/** Simulated machines, and the program with a real node that runs on each machine. */
package org.raftactors.cluster.nodesim.machine;
