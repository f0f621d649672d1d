/** Keeps the requests that wait for an outcome, and answers them. */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.machine.answering;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
