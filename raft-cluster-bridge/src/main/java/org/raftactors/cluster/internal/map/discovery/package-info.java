/** Contact points from Pekko Discovery, which is an optional dependency. Not part of the API. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.map.discovery;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
