/**
 * Answers questions about a node and its cluster: readiness, majorities, the statuses of replicas,
 * and the facts for explanations. Nothing here changes the cluster. Not part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.operations.status;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
