/**
 * Carries the small requests of a node's clients, and their answers, over links, and tells the
 * clients of new leaders.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.network.clientlink;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
