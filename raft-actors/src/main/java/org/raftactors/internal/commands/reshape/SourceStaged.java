package org.raftactors.internal.commands.reshape;

import org.raftactors.RaftPartition;

/**
 * Tells the survivor of a merge about the source's snapshot on its node. It never leaves the
 * process. A replica that is starting drops it, so it is repeated until {@link ReshapeWatch} hears
 * an answer.
 *
 * @param source the state in the snapshot
 * @param present true to have it restored; false if the merge is given up, which has no answer
 */
public record SourceStaged(MergeSource source, boolean present) implements RaftPartition.Command {}
