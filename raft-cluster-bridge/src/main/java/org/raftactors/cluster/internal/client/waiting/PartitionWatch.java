package org.raftactors.cluster.internal.client.waiting;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.WatchAnswer;
import org.raftactors.internal.core.post.WatchRequest;

/**
 * The client's side of one watch at one replica: which request comes next, and what an answer
 * means. It has no clock and sends nothing. Only the answer to the latest request counts, and the
 * replica repeats whatever the other answers have held.
 */
final class PartitionWatch {
  /** The keys that the replica does not know of yet. True adds a key, and false removes it. */
  private final Map<Long, Boolean> edits = new LinkedHashMap<>();

  private long id;
  private long number;
  private long heard;

  /** The latest request, until it has its answer. */
  private @Nullable WatchRequest open;

  PartitionWatch(Set<Long> keys) {
    keys.forEach(key -> edits.put(key, true));
  }

  /** Returns the id of the watch, or 0 until the replica has answered. */
  long id() {
    return id;
  }

  void edit(long key, boolean isWatched) {
    edits.put(key, isWatched);
  }

  /** Tells whether the latest request is one that the replica answers at once. */
  boolean awaitsAnswer() {
    return open != null && !open.waits();
  }

  boolean needsRequest() {
    return open == null || (open.waits() && !edits.isEmpty());
  }

  /**
   * Makes the next request. Its answer may wait only if it has no edits, since those need to be
   * confirmed.
   *
   * @param renews true to get an answer at once in any case
   */
  WatchRequest next(boolean renews) {
    if (open != null) {
      open.added().forEach(key -> edits.putIfAbsent(key, true));
      open.removed().forEach(key -> edits.putIfAbsent(key, false));
    }
    boolean waits = !renews && id != 0 && edits.isEmpty();
    List<Long> added = new ArrayList<>();
    List<Long> removed = new ArrayList<>();
    Iterator<Map.Entry<Long, Boolean>> all = edits.entrySet().iterator();
    for (int left = WatchRequest.MOST_KEYS.get(); left > 0 && all.hasNext(); left--) {
      Map.Entry<Long, Boolean> edit = all.next();
      (edit.getValue() ? added : removed).add(edit.getKey());
      all.remove();
    }
    open = new WatchRequest(id, ++number, heard, waits, added, removed);
    return open;
  }

  boolean isLatest(WatchRequest request) {
    return open != null && request.number() == number;
  }

  /** Takes an answer of the state {@code OPEN} to the latest request. */
  void answered(WatchAnswer answer) {
    id = answer.watch();
    heard = number;
    open = null;
  }
}
