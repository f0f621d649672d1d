package org.raftactors.cluster.internal.operations.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;

/**
 * Summary of a node's record. A plan with which the node was never started has changed no log, so
 * the node still counts as one of the cluster before.
 *
 * @param ranIn the clusters in which its replicas may have run, the oldest first
 * @param applied ids of all plans that were applied to it in full
 * @param fencedBy the cluster that has stopped it since the last of those
 * @param hasLeft true if its cluster has let it go
 */
record NodeHistory(
    List<NodeRecord> ranIn, List<String> applied, Optional<NodeRecord> fencedBy, boolean hasLeft) {

  /** Reads the events of a node that has a cluster. */
  static NodeHistory of(List<RecordEvent> events) throws RecoveryRefusedException {
    List<NodeRecord> ranIn = new ArrayList<>();
    RecordEvent.latestRecord(events.subList(0, 1)).ifPresent(ranIn::add);
    List<String> applied = new ArrayList<>();
    NodeRecord recovered = null;
    NodeRecord fencedBy = null;
    boolean hasLeft = false;
    for (RecordEvent event : events) {
      if (event.version() > RecordEvent.NEWEST) {
        throw new RecoveryRefusedException(
            "the node's record has format version %d, but this program reads up to %d: use the release that wrote it"
                .formatted(event.version(), RecordEvent.NEWEST));
      } else if (event instanceof RecordEvent.Recovered next) {
        recovered = next.record();
        applied.add(recovered.clusterId());
        fencedBy = null;
      } else if (event instanceof RecordEvent.Activated && recovered != null) {
        ranIn.add(recovered);
        hasLeft = false;
      } else if (event instanceof RecordEvent.Fenced fenced) {
        fencedBy = fenced.successor();
      }
      hasLeft |= event instanceof RecordEvent.Left;
    }
    return new NodeHistory(ranIn, applied, Optional.ofNullable(fencedBy), hasLeft);
  }

  /** Returns the last cluster that the node has run in. */
  NodeRecord cluster() {
    return ranIn.get(ranIn.size() - 1);
  }

  /** Tells whether a plan was applied, and the node has not been started since. */
  boolean awaitsFirstStart() {
    return !cluster().lineage().containsAll(applied);
  }
}
