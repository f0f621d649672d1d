package org.raftactors.cluster.internal.map.rollback;

import java.util.Optional;
import java.util.Set;
import org.raftactors.cluster.internal.map.system.Whereabouts;

/**
 * Memory of a node about its own replicas, and about where the others are. Part of its notes, and
 * durable with them; a crash loses the last minute at most.
 */
public final class Holdings {

  private BegunReplicas begun = BegunReplicas.UNKNOWN;
  private BegunReplicas.First first = BegunReplicas.First.NONE;
  private Optional<Whereabouts> whereabouts = Optional.empty();
  private boolean changed;

  Holdings() {}

  void load(NodeNotes notes) {
    begun = BegunReplicas.of(notes);
    whereabouts = notes.whereabouts();
  }

  /** Takes in whereabouts, if they are newer. Returns whether they say anything new. */
  boolean follow(Whereabouts newest) {
    Optional<Whereabouts> old = whereabouts;
    if (old.isPresent() && old.get().version() >= newest.version()) {
      return false;
    }
    whereabouts = Optional.of(newest);
    return old.isEmpty() || !old.get().saysAsMuchAs(newest);
  }

  /** The newest known nodes of the cluster; empty if it has always had the same. */
  public Optional<Whereabouts> whereabouts() {
    return whereabouts;
  }

  /**
   * The node has founded its cluster together with others.
   *
   * @param partitions number of the first partitions
   * @param replica the id of its replica of each of them
   */
  public void founded(int partitions, long replica) {
    first = new BegunReplicas.First(partitions, replica);
  }

  /**
   * The journals of this node were looked through.
   *
   * @param written the replicas that have one
   * @return those that had one before and have none now: they must not vote
   */
  public Set<StoredReplica> journals(Set<StoredReplica> written) {
    Set<StoredReplica> lost = begun.lostIn(written, first);
    BegunReplicas next = begun.with(written, first);
    changed |= !next.equals(begun);
    begun = next;
    return lost;
  }

  /** Tells whether a replica that runs here is known to have begun. */
  public boolean hasBegun(StoredReplica replica) {
    return begun.has(replica, first);
  }

  /** Tells whether there is something new since the last call. */
  boolean takeChange() {
    boolean is = changed;
    changed = false;
    return is;
  }

  BegunReplicas begun() {
    return begun;
  }
}
