/**
 * Holds what several parts of a replica need: its peers, its alarms, the node's budget for log
 * tails, and the decision whether a crashed replica starts again.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.shared;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
