/** What a running node knows, and the replicas that it hosts. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.runtime;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
