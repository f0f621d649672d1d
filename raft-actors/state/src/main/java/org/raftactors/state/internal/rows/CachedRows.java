package org.raftactors.state.internal.rows;

import java.util.function.Predicate;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.state.internal.storage.CachedDatabase;
import org.raftactors.state.internal.storage.Database;

/** Chooses the sections that are cached. The rows of all others are seldom read twice. */
public final class CachedRows {

  private CachedRows() {}

  /**
   * Gives the marks a cache of their own, so that new pairs push out no rows of the application.
   */
  public static Database of(Database database, HeapShare share) {
    Predicate<byte[]> marks = Section.anyOf(Section.SENT, Section.RECEIVED, Section.STALLED);
    Database inner = new CachedDatabase(database, marks, share, share.size() / 4);
    return new CachedDatabase(inner, Section.anyOf(Section.ROWS), share, share.size() / 4 * 3);
  }
}
