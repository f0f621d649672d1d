/** Messages between the replicas of one partition, a record for each. */
@InternalApi
@NullMarked
package org.raftactors.internal.core.message;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
