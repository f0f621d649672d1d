/** Members of a partition, and majorities of its voters. */
@InternalApi
@NullMarked
package org.raftactors.internal.core.membership;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
