/**
 * Pekko Persistence without a database: the application's own nodes replicate its events, snapshots
 * and durable states. See {@link org.raftactors.journal.RaftPersistence}.
 */
@NullMarked
package org.raftactors.journal;

import org.jspecify.annotations.NullMarked;
