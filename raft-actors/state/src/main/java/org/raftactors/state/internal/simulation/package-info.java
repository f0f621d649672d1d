/** The store of a simulated node, on which users test their state machines. */
@InternalApi
@NullMarked
package org.raftactors.state.internal.simulation;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
