/**
 * Facts that nodes tell about themselves, and the pure rules that turn them into findings. Not part
 * of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.runtime.explain;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
