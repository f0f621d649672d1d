/**
 * Schedules in which changes of the cluster meet faults, requests and each other more often.
 *
 * <p>A {@code Rush} repeats one call of the operator with its <i>disturbances</i>. A disturbance is
 * a second call, a burst of requests, or a fault. Such a fault can be aimed at the target of a
 * move, at the partition with the fewest replicas, or at most nodes at once. Half of the
 * disturbances are drawn from those that concern the call most. Only rushes have these faults:
 *
 * <ul>
 *   <li>The journal of one replica is deleted, so that the cluster must replace the replica.
 *   <li>The state machines of a node are slow, while their replicas go on answering.
 *   <li>A process is paused just before a controller takes the next step of its work.
 *   <li>A node that was away returns at the moment when another node goes and the others restart.
 * </ul>
 *
 * <p>A rush may begin with a merge, a named partition, a replication factor of 1, or an outage of
 * the first node. Half of the rushes also keep a few steps of the ordinary schedule.
 */
package org.raftactors.cluster.nodesim.rush;
