/** The order of events in virtual time, which all simulators share. */
@InternalApi
@NullMarked
package org.raftactors.testkit.simulation.time;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
