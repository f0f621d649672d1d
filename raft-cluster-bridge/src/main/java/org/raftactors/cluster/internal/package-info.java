/**
 * Not part of the API. The layers are, from the bottom: support, map, client, runtime, operations.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
