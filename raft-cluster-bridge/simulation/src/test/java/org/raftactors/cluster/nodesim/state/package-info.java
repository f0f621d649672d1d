/** The schedules in which the application keeps its state on disk, with their faults and judges. */
package org.raftactors.cluster.nodesim.state;
