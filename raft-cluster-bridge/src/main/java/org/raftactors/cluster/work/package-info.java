/**
 * Work that a state machine records and a leader carries out: messages between keys with {@link
 * org.raftactors.cluster.work.Outbox}, and other tasks with {@link
 * org.raftactors.cluster.work.KeyWorker}.
 */
@NullMarked
package org.raftactors.cluster.work;

import org.jspecify.annotations.NullMarked;
