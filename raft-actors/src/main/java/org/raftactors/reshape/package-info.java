/** Internal contract between a replica and its node for splits and merges. */
@NullMarked
package org.raftactors.reshape;

import org.jspecify.annotations.NullMarked;
