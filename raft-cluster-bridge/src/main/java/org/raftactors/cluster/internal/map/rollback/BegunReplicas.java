package org.raftactors.cluster.internal.map.rollback;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * The replicas that have begun on a node: one that has, and finds no journal, has lost it. Those
 * that the node's cluster began with are nearly all there, so the others of them are listed.
 *
 * @param seen true once any journal was seen; before, nothing is known
 * @param notYet the partitions whose first replica had none then, in order
 * @param others replicas of the system partition, and such as came later, in order
 */
record BegunReplicas(boolean seen, List<Long> notYet, List<StoredReplica> others) {

  static final BegunReplicas UNKNOWN = new BegunReplicas(false, List.of(), List.of());

  /**
   * The first replicas of a node, one of each of the first partitions.
   *
   * @param partitions their number, with ids from 1; 0 for a node that has joined later
   * @param replica the id of all of them
   */
  record First(int partitions, long replica) {

    /** A node that has joined later. */
    static final First NONE = new First(0, 0);

    private boolean has(StoredReplica each) {
      return each.partition() >= 1 && each.partition() <= partitions && each.replica() == replica;
    }
  }

  static BegunReplicas of(NodeNotes notes) {
    return new BegunReplicas(
        notes.journalsSeen(), notes.notBegun(), notes.laterBegun().orElse(List.of()));
  }

  /** Tells whether a replica is known to have begun. */
  boolean has(StoredReplica replica, First first) {
    return first.has(replica)
        ? seen && Collections.binarySearch(notYet, replica.partition()) < 0
        : Collections.binarySearch(others, replica) >= 0;
  }

  /** The replicas that have begun, but are not among those with a journal. */
  Set<StoredReplica> lostIn(Set<StoredReplica> written, First first) {
    Set<StoredReplica> lost = new TreeSet<>(others);
    if (seen) {
      LongStream.rangeClosed(1, first.partitions())
          .forEach(id -> lost.add(new StoredReplica(id, first.replica())));
      notYet.forEach(id -> lost.remove(new StoredReplica(id, first.replica())));
    }
    lost.removeAll(written);
    return lost;
  }

  /** Adds another look: who has begun once stays so. */
  BegunReplicas with(Set<StoredReplica> written, First first) {
    Set<StoredReplica> later = new TreeSet<>(others);
    Set<Long> begun = new TreeSet<>();
    for (StoredReplica each : written) {
      if (first.has(each)) {
        begun.add(each.partition());
      } else {
        later.add(each);
      }
    }
    if (!seen && begun.isEmpty()) {
      return new BegunReplicas(false, List.of(), List.copyOf(later));
    }
    Set<Long> before = new TreeSet<>(notYet);
    return new BegunReplicas(
        true,
        LongStream.rangeClosed(1, first.partitions())
            .filter(each -> !begun.contains(each) && (!seen || before.contains(each)))
            .boxed()
            .toList(),
        List.copyOf(later));
  }

  /** In the form of notes that were written before others were known, as long as there are none. */
  Optional<List<StoredReplica>> noted() {
    return others.isEmpty() ? Optional.empty() : Optional.of(others);
  }
}
