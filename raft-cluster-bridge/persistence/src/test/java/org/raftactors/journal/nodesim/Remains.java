package org.raftactors.journal.nodesim;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.raftactors.journal.internal.connection.Bodies;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.nodesim.Subject.Seen;

/**
 * What a backup or a new cluster has of one persistence id.
 *
 * @param deletedTo the last event that is deleted, or the last revision that is overwritten
 * @param snapshot the number of the newest snapshot, or zero
 * @param changes the events or the state
 */
record Remains(long highest, long deletedTo, long snapshot, List<Seen> changes) {

  static CompletionStage<Remains> read(
      History history, Function<Query.OfEntity, CompletionStage<Answer>> journal) {
    String id = history.id;
    if (history.isOfAState()) {
      return journal.apply(new Query.GetState(id)).thenApply(Remains::ofState);
    }
    long most = Long.MAX_VALUE;
    return eventsFrom(1, id, new ArrayList<>(), journal)
        .thenCombine(
            journal.apply(new Query.FindSnapshots(id, 0, most, Long.MIN_VALUE, most, 1, false)),
            (events, snapshots) -> ofEvents(events, (Answer.Snapshots) snapshots));
  }

  /** Reads all pages, and returns them as one page. */
  private static CompletionStage<Answer.Events> eventsFrom(
      long number,
      String id,
      List<Stored> all,
      Function<Query.OfEntity, CompletionStage<Answer>> journal) {
    return journal
        .apply(new Query.Replay(id, number, Long.MAX_VALUE, Integer.MAX_VALUE))
        .thenApply(Answer.Events.class::cast)
        .thenCompose(
            page -> {
              all.addAll(page.events());
              return page.more()
                  ? eventsFrom(all.get(all.size() - 1).number() + 1, id, all, journal)
                  : CompletableFuture.completedStage(
                      new Answer.Events(page.highest(), page.deletedTo(), 0, all, false));
            });
  }

  private static Remains ofState(Answer answer) {
    if (answer instanceof Answer.State state) {
      long revision = state.stored().number();
      return new Remains(revision, revision - 1, 0, List.of(seen(state.stored())));
    }
    return new Remains(0, 0, 0, List.of());
  }

  private static Remains ofEvents(Answer.Events events, Answer.Snapshots newest) {
    return new Remains(
        events.highest(),
        events.deletedTo(),
        newest.snapshots().isEmpty() ? 0 : newest.snapshots().get(0).sequenceNr(),
        events.events().stream().map(Remains::seen).toList());
  }

  private static Seen seen(Stored stored) {
    String name =
        stored.deleted()
            ? History.DELETED
            : Bodies.serialized(stored.change().body()).bytes().utf8String();
    return new Seen(stored.id(), stored.number(), name, stored.offset());
  }

  @Override
  public String toString() {
    return "changes up to %d, removed up to %d, with a snapshot of %d"
        .formatted(highest, deletedTo, snapshot);
  }
}
