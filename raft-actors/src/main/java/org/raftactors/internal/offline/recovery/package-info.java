/**
 * Copies of stopped replicas, with which the partitions of a recovered cluster begin. Not part of
 * the API.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.offline.recovery;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
