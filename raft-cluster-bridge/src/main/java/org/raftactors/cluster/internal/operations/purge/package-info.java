/** Removes the values that state machines have deleted from the files of a node. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.purge;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
