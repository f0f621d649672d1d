/** Simulated processes, whose actor systems run on one thread in virtual time. */
package org.raftactors.cluster.nodesim.process;
