/**
 * Internal, and not part of the API. Everything that the runtime takes from its process and that
 * differs from run to run: clocks, randomness, timers, threads and paths. A simulation replaces it.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support.process;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
