/**
 * Notices replicas whose states differ. {@code Digests} compares the entries that they have
 * applied, and {@code WriteChecks} compares what their commands have written.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.divergence;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
