/**
 * Delivers the commands that keys send to each other, exactly once and in the order of each
 * <i>pair</i> of sender and target.
 *
 * <p>The sender numbers the <i>letters</i> of a pair, and stores each letter in the same step as
 * its own rows. The {@link org.raftactors.internal.commands.post.Relay} of the sender's leader
 * proposes letters to the target's partition. The target stores a <i>mark</i> of the last letter
 * that it has applied, and takes only the letter that follows the mark. The relay then
 * <i>settles</i> the letters, which deletes them at the sender. Nothing is settled because of a
 * timeout, so relays may overlap.
 *
 * <p>A recording leader needs no letter for most messages within its partition. {@link
 * org.raftactors.internal.commands.post.DirectPath} has the rules.
 *
 * <p>A restored sender can use a number again, so each letter has a hash over all letters of its
 * pair. A pair <i>stalls</i> if the target refuses a command, or if its mark is not of the sender's
 * letters. A stalled pair keeps its letters until an operator resumes it.
 *
 * <p>The {@link org.raftactors.internal.commands.post.PairSweep} deletes the marks of keys that
 * have ended. In their place, each partition keeps one number, its <i>floor</i>, which is at least
 * the time of every mark that it has deleted. A pair that begins again gets a time above its
 * sender's floor, and a target without a mark takes only a first letter above its own floor. So no
 * late copy of a forgotten letter is applied. Times serve only as ordered numbers here, and wrong
 * clocks do not affect that promise.
 *
 * <p>A relay has a <i>lane</i> with the waiting letters for each target partition. Its
 * <i>carrier</i> is the client that takes them there.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.post;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
