package org.raftactors.cluster.internal.runtime.explain;

import org.raftactors.internal.support.monitoring.FailureCode;

/** Chooses the remedy for a replica that has stopped for good. */
final class FailureRemedies {

  private static final String EVERYWHERE =
      " Every replica fails at the same entry, so replacing the replica does not help.";

  private static final String ONLY_HERE =
      " The leader has applied that entry, so look for what differs on this node, such as the"
          + " version of the application, its settings or its libraries. The replica is replaced"
          + " after raft-actors.node.repair-after.";

  static final String FIND_THE_COMMAND =
      " To see the command, run 'inspect DIR --partition PARTITION --entries INDEX --payloads' on a"
          + " stopped node, and decode the Base64. INDEX is the first number of the entry.";

  private FailureRemedies() {}

  /**
   * Returns the remedy in whole sentences.
   *
   * @param leaderGoesOn whether the leader has applied all entries that it has committed
   */
  static String of(FailureCode code, boolean leaderGoesOn) {
    String extent = leaderGoesOn ? ONLY_HERE : EVERYWHERE;
    return switch (code) {
      case APPLY_FAILED ->
          "Keep its files. Deploy a state machine that can apply the command, and restart the"
              + " node. No data is lost, and the node's log has the stack trace."
              + extent
              + FIND_THE_COMMAND;
      case REPLAY_DIFFERS ->
          "Keep its files. Start the version of the state machine that ran before, and put"
              + " the new behaviour into a new command. If a stored command must change, first"
              + " stop the clients, and have that version take a snapshot of every partition"
              + " on every node, with RaftNode.takeSnapshot or the command 'snapshot'. If"
              + " no version repeats the earlier writes, the command 'recover' accepts the new"
              + " outcomes, although answers and messages to other keys cannot be taken back.";
      case RESHAPE_FAILED ->
          "Keep its files. Deploy a state machine whose split and merge succeed, and restart the"
              + " node."
              + extent;
      case END_BATCH_FAILED ->
          "Keep its files. Remove the reason why StateMachine.endBatch threw, which is often in"
              + " the state machine's own storage, and restart the node.";
      case RESULT_STORE_FAILED ->
          "Remove the reason why the state machine's ResultStore threw, and restart the node.";
      case RESTORE_FAILED ->
          "Keep its files. Deploy a state machine whose restore reads this snapshot, which"
              + " another release may have written, and restart the node.";
      case OTHER_KIND ->
          "Keep its files. Restart the node with the kind of state machine that wrote its"
              + " snapshots, which is either a DiskMachine or a StateMachine. A cluster cannot"
              + " change its kind.";
      case CREATE_FAILED ->
          "Remove the reason why StateMachineFactory.create or the new state machine threw, and"
              + " restart the node.";
      case SHARED_INSTANCE ->
          "Deploy a factory that returns a new state machine for each call, and restart the"
              + " node. If an earlier release ran with the shared instance, check the state:"
              + " commands may have been applied twice.";
      case DISCARD_FAILED ->
          "Remove the reason why StateMachineFactory.discard threw, and restart the node.";
      case STATE_MISFIT ->
          "Stop the node, move the state machine's own storage of that partition aside, and"
              + " start the node. Do not restart it with that storage. After a power cut, keep"
              + " the storage: unless another replica has the log's last write, it holds the"
              + " only copy. Otherwise an earlier replica has left the storage: implement"
              + " StateMachineFactory.discard, which deletes such storage. Storage from"
              + " another copy of the node's files has the same effect.";
      case OUTVOTED ->
          "Run the majority's version of the state machine on this node, and keep the other voters"
              + " running. The cluster then replaces the replica after"
              + " raft-actors.node.repair-after, also without a spare node. A restart does not"
              + " start this replica again. Copy its files before the replacement if you need them"
              + " for an analysis.";
      default ->
          "Keep its files, and read the node's log. While a majority works, the replica is replaced"
              + " after raft-actors.node.repair-after.";
    };
  }
}
