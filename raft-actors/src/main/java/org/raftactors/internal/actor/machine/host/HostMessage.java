package org.raftactors.internal.actor.machine.host;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.internal.actor.machine.answering.ReadQueue;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.commands.reshape.SourceStaged;
import org.raftactors.internal.commands.snapshot.Reservation;
import org.raftactors.internal.commands.snapshot.SnapshotPolicy;
import org.raftactors.internal.commands.snapshot.SnapshotTaker;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.ApplyBatch;
import org.raftactors.internal.core.Round;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;

/** Message to the {@link StateMachineHost}. It never leaves the process. */
public sealed interface HostMessage {

  /**
   * The state machine is there, and belongs to the host from now on.
   *
   * @param start the state machine with its position
   * @param progress asked before each answer
   * @param shell told after each batch
   * @param replica the rest of the replica
   */
  record Begin(
      RecoveredStateMachine<?, ?, ?> start,
      UnansweredRequests.Progress progress,
      ActorRef<RaftPartition.Command> shell,
      StateMachineHost.Surroundings replica)
      implements HostMessage {}

  /**
   * Apply, answer, report.
   *
   * @param batch follows directly on the batch before
   */
  record Apply(ApplyBatch batch) implements HostMessage {}

  /**
   * Answer from what is applied.
   *
   * @param place of the read
   */
  record Query(ReadQueue.Place place) implements HostMessage {}

  /** From {@link HostReads}: the messages that have waited for a slice of queries are handled. */
  enum TurnOfReads implements HostMessage {
    INSTANCE
  }

  /**
   * From now on, tell that a snapshot is due.
   *
   * @param taker is told
   * @param policy says when
   */
  record Attach(ActorRef<SnapshotTaker.Command> taker, SnapshotPolicy policy)
      implements HostMessage {}

  /**
   * Make a view of what is applied.
   *
   * @param anyway true to make one even if nothing was applied since the last one
   * @param replyTo gets the view, or why there is none
   */
  record TakeView(boolean anyway, ActorRef<SnapshotTaker.Command> replyTo) implements HostMessage {}

  /** A reservation has got its index, at which the next view is wanted, or has been released. */
  record Follow(Reservation reservation) implements HostMessage {}

  /**
   * The last view was written, and is durable.
   *
   * @param sizeBytes of the snapshot
   */
  record Saved(long sizeBytes) implements HostMessage {}

  /**
   * Take over the state of a snapshot instead of the present one. Nothing is applied before that is
   * done, and reads are refused.
   *
   * @param snapshots of the replica
   * @param position of the snapshot, above what is applied
   */
  record Install(Snapshots snapshots, LogPosition position) implements HostMessage {}

  /**
   * Put the command of a ticket into its commit, and answer with {@code ShellMessage.Completed}.
   *
   * @param number goes with the answer
   * @param decision as its proposer sent it
   */
  record Complete(long number, ExactlyOnceEntry.Decide decision) implements HostMessage {}

  /**
   * Look requests up in the table, and answer with {@code ShellMessage.Known}.
   *
   * @param number goes with the answer
   * @param requests requests that would add to the table unless it knows them
   */
  record FindKnown(long number, List<Envelope> requests) implements HostMessage {}

  /**
   * Answer with {@code ShellMessage.Due}.
   *
   * @param logMillis the present time of the log
   * @param maxCount bound on the number of timers
   * @param maxBytes bound on their commands, which the first may exceed
   */
  public record FindDue(long logMillis, int maxCount, long maxBytes) implements HostMessage {}

  /**
   * A log with exactly-once entries stands durably on a later base.
   *
   * @param index of that base
   */
  record Compacted(long index) implements HostMessage {}

  /**
   * The node has staged the source of a merge, or has dropped it.
   *
   * @param notice from the node
   */
  record Staged(SourceStaged notice) implements HostMessage {}

  /**
   * The answer to {@code ShellMessage.SourceFound}: batches begin again at the entry of the merge.
   */
  enum Resume implements HostMessage {
    INSTANCE
  }

  /**
   * Hold the messages between keys back, or send them again.
   *
   * @param disputed true while no majority of the voters can have this state
   */
  record Disputed(boolean disputed) implements HostMessage {}

  /**
   * From {@link HostTasks}: work on another thread has ended.
   *
   * @param next runs on the host's thread
   */
  record Continue(Runnable next) implements HostMessage {}

  /** Asks for the outcomes of entries that would follow the applied entries. */
  record Evaluate(Round round) implements HostMessage {}
}
