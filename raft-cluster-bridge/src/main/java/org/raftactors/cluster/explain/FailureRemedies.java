package org.raftactors.cluster.explain;

import java.util.Comparator;
import java.util.List;

/**
 * Chooses the remedy for a replica that has stopped for good. It uses the wording of the status,
 * because that is all that a replica of any release reports about its failure.
 */
final class FailureRemedies {

  private record Remedy(String wording, String text) {}

  private static final String EVERYWHERE =
      " Every replica fails at the same entry, so replacing the replica does not help.";

  private static final String ONLY_HERE =
      " The leader has applied that entry, so look for what differs on this node, such as the"
          + " version of the application, its settings or its libraries. The replica is replaced"
          + " after raft-actors.node.repair-after.";

  static final String FIND_THE_COMMAND =
      " To see the command, run 'inspect DIR --partition PARTITION --entries INDEX --payloads' on a"
          + " stopped node, and decode the Base64. INDEX is the first number of the entry.";

  private static final String RESHAPE =
      "Keep its files. Deploy a state machine whose split and merge succeed, and restart the node."
          + EVERYWHERE;

  private static final List<Remedy> OF_THE_APPLICATION =
      List.of(
          new Remedy(
              "cannot apply entry",
              "Keep its files. Deploy a state machine that can apply the command, and restart the"
                  + " node. No data is lost, and the node's log has the stack trace."
                  + EVERYWHERE
                  + FIND_THE_COMMAND),
          new Remedy(
              "has replayed its log",
              "Keep its files. Start the version of the state machine that ran before, and put"
                  + " the new behaviour into a new command. If a stored command must change, first"
                  + " stop the clients, and have that version take a snapshot of every partition"
                  + " on every node, with RaftNode.takeSnapshot or the command 'snapshot'. Do"
                  + " not switch off raft-actors.determinism.mode = strict to get past this:"
                  + " answers and messages to other keys cannot be taken back."),
          new Remedy("cannot split at entry", RESHAPE),
          new Remedy("cannot merge at entry", RESHAPE),
          new Remedy(
              "cannot end the batch",
              "Keep its files. Remove the reason why StateMachine.endBatch threw, which is often in"
                  + " the state machine's own storage, and restart the node."),
          new Remedy(
              "cannot read its ResultStore",
              "Remove the reason why the state machine's ResultStore threw, and restart the node."),
          new Remedy(
              "cannot restore",
              "Keep its files. Deploy a state machine whose restore reads this snapshot, which"
                  + " another release may have written, and restart the node."),
          new Remedy(
              "cannot make its state machine",
              "Remove the reason why StateMachineFactory.create or the new state machine threw, and"
                  + " restart the node."),
          new Remedy(
              "the factory must make a new state machine",
              "Deploy a factory that returns a new state machine for each call, and restart the"
                  + " node. If an earlier release ran with the shared instance, check the state:"
                  + " commands may have been applied twice."),
          new Remedy(
              "cannot delete what a state machine has left",
              "Remove the reason why StateMachineFactory.discard threw, and restart the node."),
          new Remedy(
              "claims to have applied index",
              "Stop the node, move the state machine's own storage of that partition aside, and"
                  + " start the node. Do not restart it with that storage. After a power cut, keep"
                  + " the storage: unless another replica has the log's last write, it holds the"
                  + " only copy. Otherwise an earlier replica has left the storage: implement"
                  + " StateMachineFactory.discard, which deletes such storage. Storage from"
                  + " another copy of the node's files has the same effect."));

  private static final String OTHER_KIND =
      "Keep its files. Restart the node with the kind of state machine that wrote its snapshots,"
          + " which is either a DiskMachine or a StateMachine. A cluster cannot change its kind.";

  private static final String OUTVOTED =
      "Run the majority's version of the state machine on this node, and keep the other voters"
          + " running. The cluster then replaces the replica after raft-actors.node.repair-after,"
          + " also without a spare node. A restart does not start this replica again. Copy its"
          + " files before the replacement if you need them for an analysis.";

  private static final String OTHERWISE =
      "Keep its files, and read the node's log. While a majority works, the replica is replaced"
          + " after raft-actors.node.repair-after.";

  private FailureRemedies() {}

  /**
   * The earliest wording counts, because the application's own message follows it.
   *
   * @param leaderGoesOn whether the leader has applied all entries that it has committed
   */
  static String of(String detail, boolean leaderGoesOn) {
    if (detail.startsWith("the state machine failed")
        && detail.contains("cannot change its kind")) {
      return OTHER_KIND;
    } else if (detail.startsWith("its state is not that of the others")) {
      return OUTVOTED;
    }
    return OF_THE_APPLICATION.stream()
        .filter(remedy -> detail.startsWith("the state machine failed"))
        .filter(remedy -> detail.contains(remedy.wording()))
        .min(Comparator.comparingInt(remedy -> detail.indexOf(remedy.wording())))
        .map(remedy -> leaderGoesOn ? remedy.text().replace(EVERYWHERE, ONLY_HERE) : remedy.text())
        .orElse(OTHERWISE);
  }
}
