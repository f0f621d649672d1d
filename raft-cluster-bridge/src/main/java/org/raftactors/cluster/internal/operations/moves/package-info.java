/**
 * The controllers that move replicas and open splits and merges while their node leads the system
 * partition. The decisions are those of the pure rules in {@code placement}. Not part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.moves;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
