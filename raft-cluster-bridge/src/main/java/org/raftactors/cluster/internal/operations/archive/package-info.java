/**
 * The log archive, which stores <i>restore points</i> away from the cluster.
 *
 * <p>A restore point is what a power cut of all nodes at one instant would leave. Raft guarantees
 * that this state has every acknowledged write. So the nodes only have to keep still for one round
 * trip, and say where their logs end. The {@code Archiver} runs on the node that leads the system
 * partition, and stores nothing locally. Each <i>round</i> has these steps:
 *
 * <ol>
 *   <li>{@code Pausing} asks each node to close its {@code WriteGate}. The news that a write is
 *       durable then waits at the gate, so no replica acknowledges anything further. A timer of the
 *       gate ends the pause after {@code max-pause}, or after {@code max-pause-when-slow} if the
 *       nodes have lately answered too late.
 *   <li>When all nodes have answered, or after half of that limit, it asks them to resume. This
 *       moment is the instant. Each node answers with its log ends, and says whether its pause has
 *       lasted.
 *   <li>{@code LogCopy} reads each log that has moved, up to the highest of its ends. Any replica
 *       may answer ({@code LogCopier}). Reads from other nodes follow a {@code Pace}, so that they
 *       do not hold up heartbeats.
 *   <li>The entries go into a {@code Segment}, which is read back. Its table says for each
 *       partition where the archived log ends, and from which base a replay begins ({@code Lines}).
 *   <li>The segment is marked as a restore point if no base is missing, and the four rules of
 *       {@code Cut} hold. They need neither a leader nor a clock, so a dead minority does not stop
 *       the points.
 * </ol>
 *
 * <p>A backup uses the same pause and the same rules, whether or not the archive is on. It takes
 * snapshots at the targets, and reads no log ({@code BackupCut}).
 *
 * <p>Each segment names its predecessor, and the <i>chain</i> ends at the whole segment with the
 * highest term of the system partition ({@code Chain}). So a deposed archiver and a repeated upload
 * do no harm. A new archiver continues from the newest table.
 *
 * <p>A second thread ({@code Upkeep}) stores the bases. A partition needs no base if it is archived
 * before its first snapshot. A base is missing for the child of a split, after a merge, and after a
 * <i>gap</i>, at which no replica had the next entry. The log is copied meanwhile, and a table
 * names a base only once the archived log reaches it. The same thread lists the store once an hour,
 * and deletes what {@code Pruning} allows. {@code Inventory} bounds the names that it holds in
 * memory. The {@code Auditor} looks every few minutes for lost and damaged objects, whose lines
 * then get new bases. Operators and stopping nodes ask for an early round with a {@code
 * PointRequest}.
 *
 * <p>After a pause, each replica holds its log from its end at the pause before, and a read holds
 * it from the entry that was read. Both holds last for 30 seconds, and no plan waits for them.
 * While the store fails, the archiver neither pauses nor reads. Longer holds would save no write,
 * and would fill the disks.
 *
 * <p>A restore sorts the entries by partition ({@code Spool}), and feeds each state machine from
 * its base. {@code Replay} and the replicas apply entries through the same {@code EntryApplier}, so
 * they reach the same results, refusals, timers and digests. {@code Verification} compares the
 * digest of the writes with that of the replicas, and a {@code Pointer} reveals a short listing.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.archive;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
