package org.raftactors.internal.actor;

import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.log.LogDeletion;
import org.raftactors.internal.actor.log.ReplicaLog;
import org.raftactors.internal.commands.snapshot.PurgeLog;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.write.DurableState;

/** Answers {@link PurgeLog} for one incarnation, on the thread of its shell. Nothing is durable. */
final class LogPurge {

  private final RaftCore core;
  private final LogDeletion deletion;
  private final SnapshotCoordinator snapshots;
  private @Nullable ActorRef<String> waitsForMark;

  LogPurge(RaftCore core, LogDeletion deletion, SnapshotCoordinator snapshots) {
    this.core = core;
    this.deletion = deletion;
    this.snapshots = snapshots;
  }

  void receive(PurgeLog request, DurableState durable, long now) {
    ActorRef<String> replyTo = request.replyTo();
    if (request.snapshot() == null) {
      core.reads().read(new ReplicaLog.Confirmation(confirmed -> mark(confirmed, replyTo)), now);
    } else if (deletion.markedIndex() == 0) {
      replyTo.tell("the replica has restarted during the purge");
    } else if (deletion.hasPassedMark()) {
      replyTo.tell("");
    } else if (durable.base().position().index() < deletion.markedIndex()) {
      snapshots.cutTo(request.snapshot(), durable, now);
      replyTo.tell("a lagging follower, stream or projection holds the log");
    } else {
      // Events go only after a saved state, and a crash may have come between the cut and its save.
      deletion.wantSavedState();
      core.writeAgain();
      replyTo.tell("the store has not deleted the old events of the log");
    }
  }

  private void mark(boolean confirmed, ActorRef<String> replyTo) {
    if (confirmed) {
      deletion.mark();
      waitsForMark = replyTo;
    } else {
      replyTo.tell("the partition has no leader, or the replica's state machine does not serve");
    }
  }

  void stepEnded() {
    if (waitsForMark != null && core.appliedIndex() >= deletion.markedIndex()) {
      waitsForMark.tell("");
      waitsForMark = null;
    }
  }
}
