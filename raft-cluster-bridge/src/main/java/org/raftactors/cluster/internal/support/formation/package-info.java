/**
 * Formation of one Pekko cluster from the nodes, which is advice and no more. Not part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.support.formation;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
