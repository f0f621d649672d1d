/**
 * The operator, who changes the cluster through its public API, and who makes mistakes.
 *
 * <p>In half of the runs, the operator acts during the storms. The operator splits, merges, moves,
 * creates and removes partitions, changes replication factors, and cancels plans. The operator also
 * adds, replaces, drains and removes nodes. About a third of the requests are mistakes: they name
 * any node or partition id, or they are sent twice. The operator also overlooks dead nodes and full
 * disks. Further triggers aim faults and cancellations at the stages of a plan and at joint
 * configurations.
 *
 * <p>In a third of the runs, the operator also transfers leaderships and names a preferred zone, on
 * which the nodes may disagree. Balancing is then eager, and a disk may lag for a whole storm.
 * {@code TransferScenariosTest} and {@code SteeringScenariosTest} check the answers and the places
 * of the leaders in directed scenarios.
 *
 * <p>In an eighth of the runs, a node is cut off just after its request has reached a disk, so that
 * it cannot know the outcome ({@code LostAnswer}).
 */
package org.raftactors.cluster.nodesim.operator;
