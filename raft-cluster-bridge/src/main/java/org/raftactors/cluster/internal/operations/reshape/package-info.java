/**
 * Carries out the splits, merges and removals that the map plans. Not part of the API. The node
 * that leads the system partition takes the steps; each node reports on its replicas, and stages
 * the source of a merge for its replica of the survivor.
 *
 * <h2>Split</h2>
 *
 * <p>The <i>parent</i> keeps the lower part of its key range, and the new <i>child</i> gets the
 * upper part. The child begins on the same nodes, so no state crosses the network. Each replica of
 * the parent writes the child's first snapshot, which is called the <i>seed</i>.
 *
 * <ol>
 *   <li>The cluster map records the plan, with the boundary and the child's id. See {@code
 *       PartitionRequest}, {@code PlanRules}. After a crash: The next controller continues.
 *   <li>Every replica reports a divisible state machine and room for the seed. The leader appends
 *       the split entry, and refuses the old generation. See {@code PlanAgent}, {@code
 *       MemberChanges}, {@code core.Reshaping}. After a crash: The entry is either committed, or
 *       truncated together with its fence and appended again.
 *   <li>The entry is committed. The cluster map switches the key ranges, and the parent serves
 *       again. See {@code PlanProgress}, {@code PhaseRules}. After a crash: The cluster map is the
 *       same.
 *   <li>Meanwhile, each replica calls the state machine's {@code split}, and writes the seed. See
 *       {@code Reshaper}, {@code Seeding}. After a crash: The parent's replay repeats this, unless
 *       the child already has a journal.
 *   <li>Each node starts the child. On the node that leads the parent, the child stands for
 *       election at once. See {@code Children}, {@code Hosting}. After a crash: The child starts
 *       from its journal, or else as after step 4.
 *   <li>The child has committed an entry, and serves. The cluster map closes the plan. See {@code
 *       PlanProgress}, {@code PhaseRules}. After a crash: Nothing is left to do.
 * </ol>
 *
 * <p>Three guards protect the child's state. The code and the tests refer to them as G1 to G3.
 *
 * <ul>
 *   <li><b>G1: Until step 6, the parent takes no snapshot that includes the split entry</b> ({@code
 *       SplitHolds}). Otherwise the parent could compact its log, and lose the means to create the
 *       child, before a majority has the child's state.
 *   <li><b>G2: A replica of the child that has no seed knows no voters.</b> It can vote, but it
 *       cannot stand for election, and it gets the state from its leader. Otherwise empty replicas
 *       could elect each other.
 *   <li><b>G3: A node starts the child only when its replica of the parent has passed the split
 *       entry, or has left the node.</b> Otherwise the child could start everywhere before any seed
 *       exists, and no replica would get one.
 * </ul>
 *
 * <h2>Merge</h2>
 *
 * <p>Of two neighbours, the partition with the lower id is the <i>survivor</i>, and the other
 * partition is the <i>source</i>. The survivor ends up with the higher of the two replication
 * factors. The partitions need not be on the same nodes, because the survivor's nodes copy the
 * source's state.
 *
 * <p>The survivor must have at least as many voters as the source. Otherwise the source's keys
 * would have fewer copies as soon as its replicas are deleted. A request for a merge therefore
 * first adds the missing voters.
 *
 * <ol>
 *   <li>The cluster map records the plan. See {@code PartitionRequest}, {@code PlanRules}. After a
 *       crash: The next controller continues.
 *   <li>Every replica of both partitions reports a divisible state machine and room for its
 *       snapshots. The source's leader appends the seal. See {@code PlanAgent}, {@code
 *       MemberChanges}, {@code core.Reshaping}. After a crash: The entry is either committed, or
 *       truncated and appended again.
 *   <li>The source's replicas take a snapshot. Nothing changes after a seal, so all these snapshots
 *       hold the same state. See {@code SealedSnapshots}. After a crash: The snapshot exists, or is
 *       taken again.
 *   <li>Each node of the survivor copies one of these snapshots, verifies it and restores it. See
 *       {@code Staging}, {@code SourceCopier}. After a crash: The copy is resumed, and restored
 *       again.
 *   <li>A majority of the survivor's voters is ready. The cluster map decides the merge, unless the
 *       plan was given up first. See {@code PlanProgress}, {@code PhaseRules}. After a crash: The
 *       merge will happen. This step is the only decision.
 *   <li>The survivor commits the absorb entry, and calls the state machine's {@code merge}. The
 *       cluster map switches the key ranges. See {@code core.Reshaping}, {@code Reshaper}. After a
 *       crash: The replay merges again, from the copy.
 *   <li>A majority of the survivor's voters has a snapshot that includes the absorb entry. The
 *       cluster map closes the plan. See {@code PlanProgress}, {@code PhaseRules}. After a crash:
 *       The source is no longer needed.
 *   <li>The source's replicas are deleted. See {@code Hosting}, {@code Deletions}. After a crash:
 *       They are deleted after the restart.
 * </ol>
 *
 * <p>Requests for the source's keys wait from step 2 to step 6. Requests for the survivor's own
 * keys wait only during step 6. The comment of {@code Staging} says how long a node keeps its copy,
 * and what a replica does without a copy.
 *
 * <h2>Removal</h2>
 *
 * <p>A named partition is sealed before it is removed, so that a node with an outdated cluster map
 * cannot write to it any more. The partition is then taken out of the cluster map, and its replicas
 * are deleted. If the seal is not committed in time, for example because the partition has no
 * majority, the removal goes ahead without it.
 *
 * <h2>Plans that are given up</h2>
 *
 * <p>The controller gives a plan up in these cases:
 *
 * <ul>
 *   <li>A state machine is not divisible, or cannot restore the copy of the source.
 *   <li>A node has no room for the plan's snapshots.
 *   <li>The survivor of a merge has fewer voters than the source.
 *   <li>The plan has not been decided within {@code raft-actors.reshaping.give-up-after}. A node
 *       counts only the time in which it leads the system partition, so the plan stays open for
 *       longer if that leader changes or restarts.
 * </ul>
 *
 * <p>The parent or source then commits the reopen entry, and the cluster map closes the plan. The
 * survivor of a merge is free for other plans at once. The cluster map keeps the last 128 closed
 * plans with their reasons.
 *
 * <p>If a split is given up while its split entry is in flight, the parent's log decides. Whichever
 * of the split entry and the reopen entry comes first takes effect, and the other entry is refused.
 *
 * <h2>Failures during a plan</h2>
 *
 * <p>A failure during a plan has these effects:
 *
 * <ul>
 *   <li>Before the split entry or the seal, a replica may be down, have lost its state, or wait at
 *       an entry that it cannot apply. The plan then waits until it is given up, and all keys are
 *       served in the meantime. The same holds while no majority of the system partition, or of a
 *       partition of the plan, has disks that store entries.
 *   <li>If a minority fails after that entry, the plan continues.
 *   <li>If a node leaves or a replica needs repair, the move waits, because a partition takes part
 *       in only one plan at a time.
 *   <li>If a state machine cannot restore the copy after the merge was decided, the node offers it
 *       the copy again every few seconds.
 *   <li>A replica of the parent may lose its state before it has written the seed. It gets its
 *       leader's newest snapshot, and then applies the split itself. It cannot do so if it has
 *       already deleted log entries that follow that snapshot, and then waits until the child has a
 *       leader. If the child has no majority without that replica, the child's keys wait until
 *       another of its nodes is back, or until the lost snapshot is put back. Guard G1 forbids a
 *       newer snapshot, and G3 forbids starting the child. No write is lost.
 *   <li>If the plan needs an entry in a partition that has no majority, it stays open until the
 *       majority is back. A named partition that has no leader can still be removed.
 *   <li>If the system partition loses its majority after an entry is committed, but before the map
 *       has switched the key ranges, the keys of that plan wait until the majority is back. Other
 *       partitions keep serving.
 *   <li>If the system partition loses its majority before a node has learned of the switch, that
 *       node fetches the new map from another node. Requests through this node wait only if it
 *       reaches no node that has the new map.
 * </ul>
 *
 * <h2>The generations of a plan</h2>
 *
 * <p>A plan fixes all its range generations in advance, so the committed generation shows how far
 * the plan has come. Let <i>g</i> be the generation of the parent or the source when the plan
 * begins, and <i>v</i> the generation of a merge's survivor.
 *
 * <ul>
 *   <li>The split entry is in the parent's log. It expects <i>g</i>, and leads to <i>g</i> + 1,
 *       which is also the child's first generation.
 *   <li>The seal is in the source's log. It expects <i>g</i>, and leads to <i>g</i> + 1.
 *   <li>The absorb entry is in the survivor's log. It expects <i>v</i>, and leads to max(<i>v</i>,
 *       <i>g</i> + 1) + 1.
 *   <li>The reopen entry of a plan that is given up is in the log of the parent or the source. It
 *       expects <i>g</i> or a seal, and leads to <i>g</i> + 2.
 * </ul>
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.reshape;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
