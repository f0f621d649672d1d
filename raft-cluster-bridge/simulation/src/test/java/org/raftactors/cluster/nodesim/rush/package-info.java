/** Schedules in which changes of the cluster meet faults, requests and each other more often. */
package org.raftactors.cluster.nodesim.rush;
