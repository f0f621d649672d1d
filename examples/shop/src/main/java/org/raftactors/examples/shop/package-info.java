/**
 * A shop with sharded carts and a projection. It is an ordinary application of Pekko Persistence,
 * and only its configuration names the journal of Raft Actors.
 */
@NullMarked
package org.raftactors.examples.shop;

import org.jspecify.annotations.NullMarked;
