/** The bounds of the steps into which long work is divided. */
@InternalApi
@NullMarked
package org.raftactors.internal.core.step;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
