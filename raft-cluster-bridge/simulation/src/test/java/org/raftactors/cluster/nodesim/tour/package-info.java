/** Calls of the whole public API at the end of a run, when each call has one right answer. */
package org.raftactors.cluster.nodesim.tour;
