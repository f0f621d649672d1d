/** Splits and merges as the log of a partition states them. */
@NullMarked
package org.raftactors.core.reshape;

import org.jspecify.annotations.NullMarked;
