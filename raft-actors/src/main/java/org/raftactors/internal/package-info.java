/**
 * Holds the layers of this module, which are not part of the API. From the bottom up, they are
 * {@code core}, {@code support}, {@code network}, {@code commands}, {@code actor} and {@code
 * offline}. A layer may use itself, the layers below it, and the API in {@code org.raftactors}. Of
 * the API, {@code core} uses only {@code ReplicaId}, {@code Role} and {@code TransferOutcome}. The
 * API may use every layer. {@code ArchitectureTest} checks this order.
 *
 * <p>The packages beside {@code internal} hold the API, and a few classes whose names are stored or
 * stand in settings.
 *
 * <p>The package {@code testkit} belongs to no layer. It may use them all, and none of them uses
 * it.
 */
@InternalApi
@NullMarked
package org.raftactors.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
