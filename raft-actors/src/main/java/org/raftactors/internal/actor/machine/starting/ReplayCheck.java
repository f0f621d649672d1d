package org.raftactors.internal.actor.machine.starting;

import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.commands.apply.StoredDigest;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.core.write.WriteMark;
import org.raftactors.internal.support.monitoring.FailureCode;

/**
 * Compares a replay with what the same entries wrote before the start. If all replicas replay with
 * changed code, they agree with each other, so only their own {@link WriteMark}s show the change.
 * The mark's entry is committed, so the replay reaches it without a leader. Until then, the state
 * answers no query, sends no message and becomes no snapshot.
 *
 * <p>At a difference, the replica stops. A replay that fits into one batch leaves the stored state
 * as it was. A longer replay stores rows that may be wrong, and says so in their {@link
 * StoredDigest}. If it does not pass the mark, the next start rebuilds the state.
 *
 * @param mark the mark that the journal had at the start
 */
public record ReplayCheck(WriteMark mark) {

  /** Tells whether a state at this index must be neither used, compared nor kept over a restart. */
  public boolean distrusts(long index) {
    return index < mark.index();
  }

  /** Tells whether the digest after an entry contradicts the mark. */
  public boolean differsAt(long index, WriteDigest writes) {
    return index == mark.index()
        && writes.origin() == mark.origin()
        && writes.value() != mark.value();
  }

  public StateMachineFailure failure(String label) {
    return new StateMachineFailure(
        FailureCode.REPLAY_DIFFERS,
        label
            + " has replayed its log up to entry "
            + mark.index()
            + " with other writes than before its start."
            + " It stops, because confirmed commands would get another outcome. The code of apply"
            + " has changed, or is not deterministic. The log is intact. Start the earlier code,"
            + " and put the new behaviour into a new command. If a stored command must change,"
            + " first stop the clients, and have the earlier code take a snapshot of every"
            + " partition on every node, with RaftNode.takeSnapshot or the command 'snapshot'. If"
            + " the earlier code stops, too, stop the node and delete the folder 'state' in its"
            + " directory. If no code repeats the earlier writes, make a new cluster from the files"
            + " with the command 'recover', which accepts the new outcomes. Answers and messages to"
            + " other keys cannot be taken back, so that can create or destroy money");
  }
}
