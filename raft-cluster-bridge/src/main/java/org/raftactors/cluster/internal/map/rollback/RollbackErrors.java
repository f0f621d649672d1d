package org.raftactors.cluster.internal.map.rollback;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.internal.map.bootstrap.NodeIdentity;
import org.raftactors.cluster.internal.map.rollback.StoreNews.OtherRun;

/** The words for stores that have forgotten: both marks, where, and what to do. */
final class RollbackErrors {

  private static final String TO_DO =
      "Its replicas never vote or acknowledge again with this directory, since they may have"
          + " forgotten what they acknowledged; the other nodes go on. The directory is an older"
          + " copy of the node's disk, or a second copy of it is or was running elsewhere. Stop"
          + " every run of node %1$s, and start one, with the newest directory that it ever ran"
          + " with. If that is gone, start a node with a new id, an empty data directory,"
          + " raft-actors.node.join = on and raft-actors.node.replaces = %1$s: it takes the place"
          + " of this one. Only if the disks of all nodes were restored from copies, stop all"
          + " nodes, restore the copies once more, and make one plan from them with the command"
          + " recover";

  private RollbackErrors() {}

  static String version(NodeIdentity own, int version) {
    return "the notes of node %s in %s have format version %d, but this program reads version %d: use the program that wrote them or a later one"
        .formatted(own.node(), own.place(), version, NodeNotes.VERSION);
  }

  static String forgotten(
      NodeIdentity own, OtherRun self, String from, KnownMark known, Optional<StoreMark> here) {
    return "the store of node %s (%s in %s) has forgotten: node %s remembers it at %s, told from %s, but here it is at %s, for %s. %s"
        .formatted(
            own.node(),
            own.store(),
            own.place(),
            from,
            known.mark(),
            known.address(),
            text(here),
            self,
            TO_DO.formatted(own.node()));
  }

  static String forgotThere(
      NodeIdentity own, KnownMark known, StoreNews news, Optional<StoreMark> there) {
    return "the store of node %s (%s) has forgotten: node %s remembers it at %s, told from %s, but now it is at %s, told from %s. %s"
        .formatted(
            known.node(),
            known.store(),
            own.node(),
            known.mark(),
            known.address(),
            text(there),
            news.address(),
            TO_DO.formatted(known.node()));
  }

  static String twin(NodeIdentity own, OtherRun self, String from, OtherRun other) {
    return "node %s runs twice: node %s hears %s, and this is %s, with store %s in %s. This one has promised nothing yet and gives way. One of the two directories is a copy: stop the run that is not wanted, and never start its directory again"
        .formatted(own.node(), from, other, self, own.store(), own.place());
  }

  static String asking(List<String> silent) {
    return "the replicas start once a majority of the nodes has said how far it knows this store to have been; not heard from: %s. Start these nodes, or make them reachable; if a majority is lost for good, use the command `recover`"
        .formatted(silent);
  }

  private static String text(Optional<StoreMark> mark) {
    return mark.map(StoreMark::toString).orElse("no start that is written down");
  }
}
