/**
 * The deletions and the calls for snapshots that the plugins share with the command line and the
 * import.
 */
@InternalApi
@NullMarked
package org.raftactors.journal.internal.writing;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
