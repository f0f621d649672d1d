package org.raftactors.cluster.internal.map.rollback;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.internal.map.system.Whereabouts;

/**
 * Notes of a node about starts and marks, each time all of them. Apart from its record, so that an
 * earlier version of this program finds that as it left it.
 *
 * @param version of the format
 * @param starts the last starts of its own store
 * @param known the furthest known marks of the other nodes' stores
 * @param journalsSeen true if it is known which partitions have begun here
 * @param notBegun if so, those that had not
 * @param forgotten reason why this store must not take part; empty if it may
 * @param laterBegun replicas that have begun here, but for those of the first partitions that the
 *     node's cluster began with
 * @param whereabouts the newest known nodes of the cluster, if its map was ever changed
 */
public record NodeNotes(
    int version,
    List<StoreStart> starts,
    List<KnownMark> known,
    boolean journalsSeen,
    List<Long> notBegun,
    String forgotten,
    Optional<List<StoredReplica>> laterBegun,
    Optional<Whereabouts> whereabouts) {

  /** The version that this program writes, and the only one that it reads. */
  public static final int VERSION = 1;

  /** Of a store that has none yet: a new one, or one of an earlier version. */
  public static final NodeNotes NONE =
      new NodeNotes(
          VERSION, List.of(), List.of(), false, List.of(), "", Optional.empty(), Optional.empty());

  /** Copies the collections. */
  public NodeNotes {
    starts = List.copyOf(starts);
    known = List.copyOf(known);
    notBegun = List.copyOf(notBegun);
  }
}
