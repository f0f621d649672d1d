/**
 * The way of a client's requests to the leader. {@code ClientEngine} admits a request, and passes
 * it to the subpackage {@code plain}, {@code once} or {@code read}. All three build on {@code
 * routing}. Not part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
