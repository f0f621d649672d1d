/**
 * Starts, stops, wakes and deletes the replicas on a node, as the cluster's map requires. Not part
 * of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.runtime.hosting;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
