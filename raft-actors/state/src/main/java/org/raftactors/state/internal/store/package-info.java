/** The life cycle of the database that the state machines of a node share. */
@InternalApi
@NullMarked
package org.raftactors.state.internal.store;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
