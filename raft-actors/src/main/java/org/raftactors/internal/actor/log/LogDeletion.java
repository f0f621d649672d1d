package org.raftactors.internal.actor.log;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;

/**
 * Deletes the events that the log does not need any more, one deletion at a time. Belongs to one
 * incarnation.
 *
 * <p>Called once a saved state of the log covers the event that moved the base: a start begins with
 * that state or a later one, and needs only what follows it and the entries above the base. A crash
 * between leaves events that nobody reads; the next deletion takes them too.
 */
public final class LogDeletion {

  /** An event, and the last index of the log after it. */
  private record End(long sequenceNumber, long index) {}

  private record Undeleted(PartitionId partition) {}

  /** So many saved states are worth a deletion, even if no event can go. */
  private static final int MOST_OLD_STATES = 16;

  private final ReplicaMonitor monitor;
  private final ActorContext<RaftPartition.Command> context;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final LastingProblems problems;
  private final Undeleted undeleted;
  private long deletedTo;
  private boolean deleting;
  private long dueTo;
  private long dueStatesTo;
  private int oldStates;
  private End end = new End(0, 0);
  private End mark = end;
  private boolean wantsSavedState;

  public LogDeletion(
      ActorContext<RaftPartition.Command> context,
      ReplicaBlueprint<?, ?, ?> blueprint,
      ReplicaMonitor monitor) {
    this.monitor = monitor;
    this.context = context;
    this.blueprint = blueprint;
    this.problems = LastingProblems.get(context.getSystem());
    this.undeleted = new Undeleted(blueprint.spec().partition());
    problems.end(undeleted); // The problem of an earlier incarnation returns if it still holds.
  }

  /** Notes the last durable event. */
  public void reached(long sequenceNumber, DurableState durable) {
    end = new End(sequenceNumber, durable.last().index());
  }

  /** Lets all events that are durable now go as soon as the base has passed their entries. */
  public void mark() {
    mark = end;
  }

  /** Gives the last index of the log at the mark, or 0 without a mark. */
  public long markedIndex() {
    return mark.index;
  }

  public boolean hasPassedMark() {
    return deletedTo >= mark.sequenceNumber;
  }

  public void wantSavedState() {
    wantsSavedState = true;
  }

  /** Tells once that the state is to be saved with the next event. */
  public boolean takeWish() {
    boolean wanted = wantsSavedState;
    wantsSavedState = false;
    return wanted;
  }

  /**
   * Deletes what it may.
   *
   * @param savedAt the sequence number up to which the saved state covers the journal
   * @param durable state of the log that is durable now, at least up to there
   */
  public void stateSaved(long savedAt, DurableState durable) {
    long base = durable.base().position().index();
    boolean hasEntries = durable.last().index() > base;
    long firstNeeded = hasEntries ? durable.sequence().startFor(base + 1) : savedAt;
    if (base >= mark.index) { // The sparse index would keep up to 64 events more.
      firstNeeded = Math.max(firstNeeded, mark.sequenceNumber + 1);
    }
    dueTo = Math.min(firstNeeded, savedAt) - 1;
    dueStatesTo = savedAt - 1;
    oldStates++;
    deleteWhatIsDue();
  }

  private void deleteWhatIsDue() {
    long to = Math.max(dueTo, deletedTo);
    if (deleting || (to == deletedTo && oldStates < MOST_OLD_STATES)) {
      return;
    }
    deleting = true;
    oldStates = 0;
    context.pipeToSelf(
        delete(to, dueStatesTo), (done, failure) -> new ShellMessage.Deleted(to, failure));
  }

  /** A deletion that cannot even begin has failed like any other: the replica does without. */
  private CompletionStage<Done> delete(long eventsTo, long statesTo) {
    try {
      return blueprint
          .logStore()
          .delete(
              context.getSystem(),
              blueprint.settings(),
              blueprint.spec().persistenceId(),
              eventsTo,
              statesTo);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  public void done(ShellMessage.Deleted deleted) {
    deleting = false;
    Throwable failure = deleted.failure();
    if (failure == null) {
      if (deleted.to() > deletedTo) {
        monitor.node().count(Counter.COMPACTIONS);
      }
      deletedTo = deleted.to();
      problems.end(undeleted);
      deleteWhatIsDue(); // On a full disk, no later state may be saved.
    } else {
      monitor.node().count(Counter.COMPACTIONS_FAILED);
      PartitionId id = undeleted.partition();
      problems.show(
          undeleted,
          Problem.ofCleanup("old log entries of " + id, failure, "after the next snapshot").in(id));
      monitor
          .failures()
          .warn(
              "{}: cannot delete events up to {}, which the log does not need any"
                  + " more; tried again with the next snapshot",
              blueprint.label(),
              deleted.to(),
              failure);
    }
  }
}
