/** Lets operators list, pause and cancel calls, and tells a node's attempts what the map says. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.calls;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
