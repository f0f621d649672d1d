/** Splits and merges as the log of a partition states them. */
@InternalApi
@NullMarked
package org.raftactors.internal.core.reshape;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
