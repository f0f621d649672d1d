/** The format levels, which keep new formats away from nodes that run an earlier release. */
@InternalApi
@NullMarked
package org.raftactors.internal.support.format;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
