/** Requests to change partitions, and the map as applications see it. Not part of the API. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.partitions;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
