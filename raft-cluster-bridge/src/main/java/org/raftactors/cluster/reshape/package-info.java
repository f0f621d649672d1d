/**
 * Carries out the splits, merges and removals that the map plans. Not part of the API. The node
 * that leads the system partition takes the steps; each node reports on its replicas, and stages
 * the source of a merge for its replica of the survivor.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.reshape;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
