package org.raftactors.internal.offline.recovery;

import java.util.List;
import org.raftactors.internal.core.reshape.Attachment;

/**
 * The keys that a recovered log goes on with.
 *
 * @param generation that it goes on in, unsealed
 * @param undoneChild the child of the first split whose keys stay; 0 if there is none. All later
 *     splits of the log are undone with it
 * @param cuts splits that give away what others hold, in the generations just before that one
 */
public record NewRange(long generation, long undoneChild, List<Attachment.Split> cuts) {}
