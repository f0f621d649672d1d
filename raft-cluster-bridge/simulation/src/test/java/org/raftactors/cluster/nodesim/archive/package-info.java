/** The log archive in random schedules: its store, its faults and its judges. */
package org.raftactors.cluster.nodesim.archive;
