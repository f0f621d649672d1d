package org.raftactors.cluster.internal.map.rollback;

import java.util.List;
import java.util.Set;

/** Compares the journals of a stopped node with its notes, as its next start would. */
public final class LostJournals {

  private LostJournals() {}

  /**
   * Finds the replicas that have begun on a node and have no journal.
   *
   * @param founders the initial nodes of the cluster, sorted
   * @param partitions number of its first partitions
   * @param written the replicas that have a journal
   */
  public static Set<StoredReplica> of(
      String node,
      List<String> founders,
      int partitions,
      NodeNotes notes,
      Set<StoredReplica> written) {
    int place = founders.indexOf(node);
    return BegunReplicas.of(notes)
        .lostIn(
            written,
            place < 0 ? BegunReplicas.First.NONE : new BegunReplicas.First(partitions, place + 1L));
  }
}
