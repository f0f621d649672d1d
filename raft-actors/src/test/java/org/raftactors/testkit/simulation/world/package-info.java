/**
 * The simulated cluster: replicas of the production core with disks, clocks, a network and clients,
 * in one thread and in virtual time.
 *
 * <p><b>A replica can lose a write that it has acknowledged.</b> This models a power cut that
 * leaves the last write unreadable. The simulator prefers a write that the leader's own disk still
 * lacks, and then crashes the leader too. A leader that was elected before the loss may count the
 * lost entries, because it cannot know of the loss. Every committed entry must still survive. The
 * model has these limits:
 *
 * <ul>
 *   <li>Only one replica at a time has lost a write. Two such losses could destroy all copies of a
 *       committed entry.
 *   <li>The lost write contains only appended entries, and no change of the term, the vote, the
 *       members or the log's base.
 *   <li>The lost entries are never in a state machine's own storage.
 *   <li>No other replica loses its whole disk meanwhile, and no write is lost while a replica has
 *       not yet rejoined after such a loss. Journals that have lost nothing are distrusted at any
 *       time.
 * </ul>
 */
@NullMarked
package org.raftactors.testkit.simulation.world;

import org.jspecify.annotations.NullMarked;
