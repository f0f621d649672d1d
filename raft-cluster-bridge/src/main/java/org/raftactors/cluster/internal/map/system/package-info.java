/**
 * The system partition: which nodes belong to the cluster, and which partitions there are, where.
 * Pure: no Pekko, no clock, no thread. Not part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.map.system;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
