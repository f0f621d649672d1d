/** What all plugins share: the way to the cluster, and the bytes of events and states. */
@InternalApi
@NullMarked
package org.raftactors.journal.internal.connection;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
