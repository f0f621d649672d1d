package org.raftactors.internal.actor;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.LogStore;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.RaftMessage;

/**
 * Decides which messages of other replicas reach the core: votes, heartbeats, entries. One that
 * does not counts as lost on the way, and its sender repeats it. Keeps nothing.
 */
final class PeerMessageGate {

  private final ActorSystem<?> system;
  private final LogStore logStore;

  PeerMessageGate(ActorSystem<?> system, LogStore logStore) {
    this.system = system;
    this.logStore = logStore;
  }

  /**
   * Lets nothing through while another process may have gone on with the journal, and no commands
   * while the disk has no room even for those that leaders have taken already. It has that for
   * longer than for new proposals, since a new leader must bring home what it found in its log
   * before it can serve. The entry that it begins with is small, and always welcome: without it
   * nothing could be read after an election.
   */
  boolean letsThrough(RaftMessage message) {
    return logStore.mayPromise(system)
        && (!(message instanceof AppendRequest append)
            || !DurableLog.hasCommands(append.entries())
            || logStore.hasRoomToFinish(system));
  }
}
