/** What a node takes from its surroundings, and a simulation replaces. Not part of the API. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.support.environment;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
