/**
 * Decides whether a write becomes an entry of the leader's log. {@code ProposalIntake} takes plain
 * proposals, {@code ExactlyOnceIntake} takes requests that are applied once, and {@code
 * TimerFiring} proposes due timers.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.intake;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
