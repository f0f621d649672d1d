/** Internal contract between a replica and its node for splits and merges. */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.reshape;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
