/**
 * The model of registers, and the check of a given order, for this project's own tests and its
 * chaos runner.
 */
@InternalApi
@NullMarked
package org.raftactors.testkit.internal.linearizability;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
