/**
 * Detection of stores that were rolled back, for instance by a restored copy of their disk: nodes
 * remember how far the stores of the others were. Not part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.map.rollback;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
