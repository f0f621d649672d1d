/** The sorted store of a node's rows, its implementations, and its opening and closing. */
@InternalApi
@NullMarked
package org.raftactors.state.internal.storage;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
