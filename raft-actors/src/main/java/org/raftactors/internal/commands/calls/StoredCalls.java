package org.raftactors.internal.commands.calls;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The committed calls of a partition. Called on the state machine's thread, and between entries.
 * Drafts are never seen here.
 */
public interface StoredCalls {

  /** So many {@link #refused} outcomes stop a kind. */
  int MOST_REFUSED = 256;

  /** Is told while an entry is applied, so it must only take notes. */
  interface Listener {
    /** A committed entry has made a call. */
    void made(PendingCall call);

    /** An outcome, a deadline or a cancellation has deleted a call. */
    void ended(String kind, String id);

    /** The answer of {@link #isBlocked} may have changed for a key. */
    void keyChanged(String key);

    /** A snapshot, a split or a merge replaces the rows, so only a scan finds all calls. */
    void replaced();
  }

  /**
   * Some calls in the order of their positions.
   *
   * @param next the place at which the scan goes on, or null at its end
   */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  record Page(List<PendingCall> calls, byte @Nullable [] next) {}

  /** Returns the kinds for which this build has handlers. Stored calls may have other kinds. */
  List<CallKind> kinds();

  /** Is false only if the partition has no calls. It reads nothing. */
  boolean mayExist();

  /** Replaces the listener. */
  void listen(@Nullable Listener listener);

  /** Returns null if the call has ended, or if its key belongs to another partition now. */
  @Nullable StoredCall find(String key, String id);

  /**
   * Finds calls of all kinds in a short time.
   *
   * @param first the lowest position, as an unsigned number
   * @param last the highest position, which is included
   * @param from null at first, and then the previous page's {@link Page#next}
   */
  Page scan(long first, long last, byte @Nullable [] from, int limit);

  /** Returns the place at which a {@link #scan} finds the calls of a key from an id on. */
  byte[] placeOf(String key, String id);

  /**
   * Returns the number of calls of each kind that has any. After a start, a split or a merge, the
   * numbers may be too low until they {@link #areCounted}.
   */
  SortedMap<String, Long> counts();

  /** Becomes true through {@code Post.countMore}. */
  boolean areCounted();

  /** Tells whether an outcome could not arrive, because the key is stalled or suspended. */
  boolean isBlocked(String key);

  /**
   * Returns the number of a kind's stored outcomes whose letters still wait. It leaves out those
   * from before the last start, split or merge, and those of stalled keys. It stops rising at some
   * thousand.
   */
  int unsettled(String kind);

  /**
   * Returns the number of a kind's outcomes whose keys have stalled, but only a few of each key. It
   * stops rising at {@link #MOST_REFUSED}, and each accepted outcome lowers it by one.
   */
  int refused(String kind);

  /**
   * Returns how many outcomes have ceased to be {@link #unsettled} only because their keys stalled.
   */
  long setAside(String kind);
}
