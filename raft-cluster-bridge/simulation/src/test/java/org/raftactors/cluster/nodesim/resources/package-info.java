/** Scarce bandwidth, small steps and small heaps, and the loads that press on their bounds. */
package org.raftactors.cluster.nodesim.resources;
