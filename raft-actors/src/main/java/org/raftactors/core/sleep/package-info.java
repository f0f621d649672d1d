/** The contract between a sleeping replica and the node that wakes it. */
@NullMarked
package org.raftactors.core.sleep;

import org.jspecify.annotations.NullMarked;
