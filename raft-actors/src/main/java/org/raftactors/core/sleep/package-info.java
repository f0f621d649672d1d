/** The contract between a sleeping replica and the node that wakes it. */
@InternalApi
@NullMarked
package org.raftactors.core.sleep;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
