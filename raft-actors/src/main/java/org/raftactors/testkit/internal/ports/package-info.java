/** Reserves ports on the loopback interface for test clusters, tests and tools. */
@InternalApi
@NullMarked
package org.raftactors.testkit.internal.ports;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
