/** Checks that stay on in production: a violated one stops the replica. */
@InternalApi
@NullMarked
package org.raftactors.internal.core.invariant;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
