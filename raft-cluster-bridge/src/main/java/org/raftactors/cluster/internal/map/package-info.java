/** The cluster map, its planners, and how a node enters the cluster. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.map;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
