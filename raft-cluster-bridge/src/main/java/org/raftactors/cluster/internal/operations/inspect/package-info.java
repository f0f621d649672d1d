/** The directory of a node that does not run, read and checked without changing it. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.inspect;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
