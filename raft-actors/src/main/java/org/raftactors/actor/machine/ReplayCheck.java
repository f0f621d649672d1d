package org.raftactors.actor.machine;

import org.raftactors.core.write.WriteMark;
import org.raftactors.settings.Determinism;
import org.raftactors.snapshot.WriteDigest;
import org.slf4j.LoggerFactory;

/**
 * Compares a replay with what the same entries wrote before the start. If all replicas replay with
 * changed code, they agree with each other, so only their own {@link WriteMark}s show the change.
 * The mark's entry is committed, so the replay reaches it without a leader. Until then, the state
 * answers no query, sends no message and becomes no snapshot.
 *
 * <p>A differing replay that fits into one batch leaves the stored state as it was. A longer replay
 * has stored wrong rows. It then also stores its last batch, so that the next start finds the
 * contradiction at the mark, and rebuilds the state.
 *
 * @param mark the mark that the journal had at the start
 */
public record ReplayCheck(WriteMark mark, Determinism mode) {

  /** Tells whether a state at this index has yet to reach the mark. */
  boolean isPendingAt(long index) {
    return index < mark.index();
  }

  /** Tells whether the replica must not go on with the digest that it has after an entry. */
  boolean refuses(String label, long index, WriteDigest writes) {
    if (index != mark.index()
        || writes.origin() != mark.origin()
        || writes.value() == mark.value()) {
      return false;
    } else if (mode == Determinism.ACCEPT) {
      LoggerFactory.getLogger(ReplayCheck.class)
          .warn(
              "{} goes on, because raft-actors.determinism.mode is accept. Confirmed commands may"
                  + " have another outcome now, so check the state, and set the mode back",
              describe(label));
    }
    return mode != Determinism.ACCEPT;
  }

  private String describe(String label) {
    return "%s has replayed its log up to entry %d with other writes than before its start, and"
        .formatted(label, mark.index());
  }

  StateMachineFailure failure(String label) {
    return new StateMachineFailure(
        describe(label)
            + " stops, because confirmed commands would get another outcome. The code of apply has"
            + " changed, or is not deterministic. The log is intact. Start the earlier code, wait"
            + " until it serves, stop all nodes cleanly, and only then upgrade. A state on the heap"
            + " needs a snapshot before that stop. To accept the new outcome instead, start once"
            + " with raft-actors.determinism.mode = accept");
  }
}
