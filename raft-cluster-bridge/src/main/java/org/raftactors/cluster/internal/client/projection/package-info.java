/** The runner of projections. Not part of the API. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client.projection;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
