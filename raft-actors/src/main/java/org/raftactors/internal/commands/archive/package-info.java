/**
 * The part of the log archive that concerns one replica. The comment of {@code
 * org.raftactors.cluster.internal.operations.archive} explains the whole.
 *
 * <p>A <i>seat</i> is a replica's place in the pause for a restore point or a backup.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.archive;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
