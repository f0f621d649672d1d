/**
 * The part of the log archive that concerns one replica. The comment of {@code
 * org.raftactors.cluster.archive} explains the whole.
 */
@InternalApi
@NullMarked
package org.raftactors.archive;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
