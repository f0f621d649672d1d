/**
 * The layer that takes a client's requests to the replicas. {@code ClientEngine} admits a request,
 * and passes it to {@code plain} for a write without an id, to {@code once} for a write that is
 * applied at most once, or to {@code read}. All three build on {@code routing}, which finds leaders
 * and paces retries. The layer also has the reads that wait for a condition ({@code waiting}), the
 * runner of projections ({@code projection}), the searches ({@code views}), and the connections of
 * a {@code RaftGroup} ({@code group}).
 *
 * <p>Plain writes have a pipeline of their own, because the other one would give them a session.
 * Every replica keeps the number and the result of each write of a session, on a bounded part of
 * its heap. The journal needs neither, and would lose about a tenth of its rate under full load.
 *
 * <p>It may use the layers {@code map} and {@code support}, and the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
