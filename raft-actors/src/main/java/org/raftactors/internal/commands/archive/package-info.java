/**
 * The part of the log archive that concerns one replica. The comment of {@code
 * org.raftactors.cluster.internal.operations.archive} explains the whole.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.archive;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
