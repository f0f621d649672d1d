/**
 * The leader's view of its followers and what it sends to them next; the follower's check of what
 * it is sent.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.core.replication;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
