package org.raftactors.journal.internal.writing;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Snapshot;
import org.raftactors.journal.internal.machine.SnapshotRange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes events and snapshots. Each deletion takes effect with one command. A small deletion also
 * removes its rows with that command. A large deletion hides them, and sweeps them afterwards. The
 * partition's leader finishes the sweep if this process ends.
 */
public final class Deletions {

  private static final Logger LOG = LoggerFactory.getLogger(Deletions.class);
  private static final int SNAPSHOTS_IN_A_COMMAND = 100;

  /** What has become of the rows of a deletion that has taken effect. */
  private enum Fate {
    REMOVED,
    HIDDEN
  }

  private final Connection connection;
  private final int step;
  private final int snapshotStep;

  /** Takes the connection of the actor system. */
  public Deletions(Connection connection) {
    this.connection = connection;
    this.step = Math.min(Command.Sweep.STEP.get(), Command.DeleteEvents.MOST.get());
    this.snapshotStep = Math.min(step, SNAPSHOTS_IN_A_COMMAND);
  }

  /** Deletes the events that exist now, up to a number. A late copy deletes no newer event. */
  public CompletionStage<Done> ofEvents(String id, long to) {
    return ofEvents(id, to, new Instance(id));
  }

  public CompletionStage<Done> ofEvents(String id, long to, Instance caller) {
    return connection
        .order()
        .inTurn(id, () -> head(id, caller).thenCompose(head -> deleteEvents(id, to, head)))
        .thenCompose(fate -> finish(id, fate));
  }

  /** Reads the entity's numbers and fences the caller, whose own writes must have ended. */
  private CompletionStage<Answer.Events> head(String id, Instance caller) {
    return connection
        .requests()
        .read(new Query.Replay(id, 0, 0, 0))
        .thenApply(
            answer -> {
              var head = (Answer.Events) answer;
              caller.mayDelete(head.highest());
              return head;
            });
  }

  private CompletionStage<Fate> deleteEvents(String id, long to, Answer.Events head) {
    long last = Math.min(to, head.highest());
    return last <= head.deletedTo() + step
        ? untilDone(new Command.DeleteEvents(id, last)).thenApply(done -> Fate.REMOVED)
        : write(new Command.HideEvents(id, last)).thenApply(done -> Fate.HIDDEN);
  }

  /**
   * Deletes the snapshots that match now, and the parts of all unfinished saves. The saves of this
   * process have ended by then. A late copy of a command deletes nothing newer.
   */
  public CompletionStage<Done> ofSnapshots(String id, SnapshotSelectionCriteria criteria) {
    return ofSnapshots(id, criteria, new Instance(id));
  }

  public CompletionStage<Done> ofSnapshots(
      String id, SnapshotSelectionCriteria criteria, Instance caller) {
    var range =
        new SnapshotRange(
            criteria.minSequenceNr(),
            criteria.maxSequenceNr(),
            criteria.minTimestamp(),
            criteria.maxTimestamp());
    Supplier<CompletionStage<?>> fence =
        () ->
            caller.hasRecovered()
                ? connection.order().inTurn(id, () -> head(id, caller))
                : completedStage(id);
    return connection
        .order()
        .inTurnOfSnapshots(id, () -> fence.get().thenCompose(passed -> findAndDelete(id, range)))
        .thenCompose(fate -> finish(id, fate));
  }

  private CompletionStage<Fate> findAndDelete(String id, SnapshotRange range) {
    int limit = Query.FindSnapshots.BEFORE_A_DELETION;
    var query =
        new Query.FindSnapshots(
            id, range.from(), range.to(), range.minTimestamp(), range.maxTimestamp(), limit, false);
    return connection
        .requests()
        .read(query)
        .thenComposeAsync(
            answer ->
                answer instanceof Answer.Leftovers unfinished
                    ? drop(unfinished.saves()).thenCompose(done -> findAndDelete(id, range))
                    : deleteSnapshots(id, range, ((Answer.Snapshots) answer).snapshots()),
            OwnActors.executor(connection.system()));
  }

  private CompletionStage<?> drop(List<Command.DropSave> saves) {
    CompletionStage<?> dropped = completedStage(Done.done());
    for (Command.DropSave save : saves) {
      dropped = dropped.thenCompose(done -> write(save));
    }
    return dropped;
  }

  private CompletionStage<Fate> deleteSnapshots(
      String id, SnapshotRange range, List<Snapshot> found) {
    if (found.isEmpty()) {
      return completedStage(Fate.REMOVED);
    } else if (found.size() <= snapshotStep) {
      return write(new Command.DeleteSnapshots(id, found)).thenApply(done -> Fate.REMOVED);
    }
    return hide(id, range, found.get(0));
  }

  // The newest snapshot is missing after a retry, or if another instance has deleted or replaced
  // it.
  private CompletionStage<Fate> hide(String id, SnapshotRange range, Snapshot newest) {
    return write(new Command.HideSnapshots(id, newest, range))
        .thenCompose(
            answer ->
                answer == Answer.Plain.MISSING
                    ? findAndDelete(id, range).thenApply(fate -> Fate.HIDDEN)
                    : completedStage(Fate.HIDDEN));
  }

  /**
   * Erases an entity, and completes when none of its rows holds data any more.
   *
   * @return false if the journal has nothing under the id
   */
  public CompletionStage<Boolean> erase(String id) {
    var requests = connection.requests();
    int limit = Query.FindSnapshots.BEFORE_A_DELETION;
    long most = Long.MAX_VALUE;
    return requests
        .read(new Query.Replay(id, 0, 0, 0))
        .thenCombine(
            requests.read(new Query.GetState(id)),
            (head, state) ->
                new Command.Erase(
                    id,
                    ((Answer.Events) head).highest(),
                    state instanceof Answer.State found ? found.stored().number() : 0))
        .thenCompose(
            erase ->
                erase.highest() > 0 || erase.revision() > 0
                    ? send(erase)
                    : requests
                        .read(
                            new Query.FindSnapshots(
                                id, 0, most, Long.MIN_VALUE, most, limit, false))
                        .thenCompose(
                            found ->
                                found instanceof Answer.Snapshots all && all.snapshots().isEmpty()
                                    ? completedStage(false)
                                    : send(erase)));
  }

  private CompletionStage<Boolean> send(Command.Erase erase) {
    return write(erase)
        .thenCompose(done -> untilDone(new Command.Sweep(erase.id(), step)))
        .thenApply(done -> true);
  }

  // The caller waits for the sweep, so that a backup after its answer lacks the rows. The deletion
  // has succeeded even if the sweep fails.
  private CompletionStage<Done> finish(String id, Fate fate) {
    if (fate == Fate.REMOVED) {
      return completedStage(Done.done());
    }
    return untilDone(new Command.Sweep(id, step))
        .exceptionally(
            failure -> {
              LOG.info(
                  "The partition's leader will remove the deleted rows of {} later: {}",
                  LogText.key(id),
                  Outcomes.unwrapped(failure).getMessage());
              return Done.done();
            });
  }

  private CompletionStage<Done> untilDone(Command.OfEntity command) {
    return write(command)
        .thenComposeAsync(
            answer ->
                answer == Answer.Plain.MORE ? untilDone(command) : completedStage(Done.done()),
            OwnActors.executor(connection.system()));
  }

  private CompletionStage<Answer> write(Command.OfEntity command) {
    return connection.requests().write(command);
  }
}
