package org.raftactors.internal.commands.stream;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.TermRanges;

/** A replica as its {@link LogFeed} sees it. Calls and callbacks run on the replica's thread. */
public interface FollowedLog {

  /** {@return the term of each index, from the base to the end of the log} */
  TermRanges terms();

  /**
   * Looks a generation up.
   *
   * @param index any; one below the base counts as the base
   * @return the generation of the key range in force there
   */
  long generationAt(long index);

  /** {@return the highest index known to be committed} */
  long commitIndex();

  /** {@return the highest index that is applied here} */
  long appliedIndex();

  /** {@return true if the applied state was recently that of a leader} */
  boolean isCurrent();

  /** {@return the index behind which every entry and its effect are known; at least the base} */
  long knownAfter();

  /**
   * Unpacks an entry.
   *
   * @param entry an applied entry
   * @return its applied commands, perhaps none; null if its effect is not known here
   */
  @Nullable FollowedEntry effectOf(LogEntry entry);

  /**
   * Sends a page, which may be larger than a frame of remoting.
   *
   * @param request the request that it answers
   * @param page the page
   */
  void send(FollowLog request, FollowedPage page);

  /**
   * Reads a page of entries.
   *
   * @param from the first index
   * @param to the last index that may be read
   * @param found gets contiguous entries, at once or later; none after a failure
   */
  void read(long from, long to, Consumer<List<LogEntry>> found);

  /**
   * Brings the commit index up to date, as for a linearizable read.
   *
   * @param done gets true once it covers all that was committed before the call, false on failure
   */
  void confirm(Consumer<Boolean> done);
}
