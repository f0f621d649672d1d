/** The faults that a schedule can contain. */
package org.raftactors.cluster.nodesim.faults;
