/**
 * Sends plain proposals, which have no request id. {@code Routing} finds the partition of a key,
 * and each partition's {@code ProposalPipeline} batches the proposals and keeps their order.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client.plain;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
