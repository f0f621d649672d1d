/**
 * The judges, which hold each run against the promises of the product.
 *
 * <p>Only these limits excuse a partition that does not serve in a calm:
 *
 * <ul>
 *   <li>A voter doubts the end of its log while another voter is down.
 *   <li>A voter has lost its state, or has no room for a snapshot that it needs.
 *   <li>A split or merge has fenced the keys, and then lacks a majority, or the disks have filled
 *       up after it checked their room.
 *   <li>While the system partition has no leader, a node reaches no node with the new cluster map,
 *       or has yet to create its replica.
 *   <li>A node that was restarted or paused waits for a majority of the nodes, not counting joins
 *       beyond a cut. Or a node waits for the other founders or for a new replica of the system
 *       partition, or has left the cluster.
 *   <li>A voter was taken away in the seconds before the nodes could report a slow network, or that
 *       a disk has room again.
 * </ul>
 *
 * <h2>What the judges demand</h2>
 *
 * <p>The judges check linearizability, that each command is applied at most once, that no applied
 * command is ever lost, and that no node ends without a cause, or keeps a processor busy without a
 * pause ({@code Spins}). In each calm, a partition must serve through each voter that belongs to a
 * running and connected majority with room in its stores, even if that voter is cut from the
 * leader.
 *
 * <p>{@code Healing} demands that service returns within 10 s after a fault of the network. After a
 * mass stall, the fixed pairs must deliver their messages within 100 s without the operator.
 *
 * <p>Further judges demand that other callers are served too ({@code Bystanders}), that answers are
 * prompt ({@code Promptness}), and that {@code explain} names each lasting cause and nothing false
 * ({@code Explanations}). If a change of the cluster does not end, a simulated operator does only
 * what {@code explain} advises, and that must help ({@code Consultation}). All replicas must give a
 * command the same {@code ApplyContext}.
 */
package org.raftactors.cluster.nodesim.judges;
