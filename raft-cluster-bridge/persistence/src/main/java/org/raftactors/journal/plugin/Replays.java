package org.raftactors.journal.plugin;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.PersistentRepr;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.CallOrder;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.Handover;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.writing.Instance;

/**
 * Replays the events of entities. Pekko first asks for the highest number, and then for the events.
 * One read fetches both, so most recoveries need no second read. Only an operator changes events,
 * so the page of that read is right for any replay that ends at or below its highest number.
 *
 * <p>If the events are few, they have come with the snapshot, and even that read is saved. They are
 * used only by the instance that has asked for the snapshot, which had started before that read,
 * and only if no other call of this process for the entity has run since.
 */
final class Replays {

  private static final StepBound EVENTS_IN_A_PAGE =
      new StepBound("events in a page of a replay", 1000, 8);

  /** Another instance may still be writing, and older events would more likely miss its last. */
  private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();

  private record FirstPage(long from, Answer.Events page) {}

  private final Connection connection;
  private final CallOrder order;
  private final Handover<FirstPage> firstPages = new Handover<>(32 << 20);

  Replays(Connection connection) {
    this.connection = connection;
    this.order = connection.order();
  }

  /** Gives the highest number, and keeps the events for a replay that begins at {@code from}. */
  CompletionStage<Long> highest(String id, long from, Instance caller) {
    // A recovery that has no answer of the replicated snapshot store begins with this read.
    boolean isFirstRead = from <= 1 && !order.withoutSnapshot().get(id).orElse(false);
    return isFirstRead
        ? order.beginning(id, () -> readFirstPage(id, from, caller))
        : readFirstPage(id, from, caller);
  }

  private CompletionStage<Long> readFirstPage(String id, long from, Instance caller) {
    return order.replaying(
        id,
        () ->
            firstPage(id, from, caller)
                .thenApply(
                    page -> {
                      order.failedWriters().drop(id);
                      if (page.highest() < from) {
                        firstPages.drop(id);
                        order.withoutSnapshot().drop(id);
                      } else {
                        firstPages.put(id, new FirstPage(from, page), page.bytes());
                      }
                      return page.highest();
                    }));
  }

  private CompletionStage<Answer.Events> firstPage(String id, long from, Instance caller) {
    return order
        .readAhead()
        .take(id)
        .filter(ahead -> ahead.reader().equals(caller) && ahead.from() == from)
        .filter(ahead -> connection.setup().nanoTime() - ahead.askedAt() <= FRESH_NANOS)
        .map(ahead -> completedStage(ahead.page()))
        .orElseGet(() -> read(id, from, Long.MAX_VALUE, EVENTS_IN_A_PAGE.get()));
  }

  CompletionStage<Done> replay(
      String id, long from, long to, long max, Consumer<PersistentRepr> consumer) {
    long first = Math.max(1, from);
    var fetched = firstPages.take(id).filter(at -> at.from == first && at.page.highest() >= to);
    // After an overflow, any recovery may be one that has looked for a snapshot.
    var looked = order.withoutSnapshot();
    boolean trustsSnapshots = looked.take(id).isPresent() || first > 1 || looked.hasOverflowed();
    if (max <= 0) {
      return completedStage(Done.done());
    }
    Replay replay = new Replay(id, first, to, max, trustsSnapshots, consumer);
    return fetched.isPresent()
        ? replay.emit(completedStage(fetched.get().page), false)
        : replay.goOnInTurn();
  }

  private CompletionStage<Answer.Events> read(String id, long from, long to, long max) {
    var query = new Query.Replay(id, from, to, (int) Math.min(max, EVENTS_IN_A_PAGE.get()));
    return connection.requests().read(query).thenApply(Answer.Events.class::cast);
  }

  /** One replay. Its pages follow each other, so its fields need no lock. */
  private final class Replay {
    private final String id;
    private final long to;
    private final boolean trustsSnapshots;
    private final Consumer<PersistentRepr> consumer;
    private long next;
    private long left;
    private boolean hasBegun;

    Replay(
        String id,
        long from,
        long to,
        long max,
        boolean trustsSnapshots,
        Consumer<PersistentRepr> consumer) {
      this.id = id;
      this.next = from;
      this.to = to;
      this.left = max;
      this.trustsSnapshots = trustsSnapshots;
      this.consumer = consumer;
    }

    CompletionStage<Done> goOnInTurn() {
      return order.replaying(id, this::goOn);
    }

    private CompletionStage<Done> goOn() {
      return emit(read(id, next, to, left), true);
    }

    CompletionStage<Done> emit(CompletionStage<Answer.Events> reading, boolean hasTurn) {
      return reading.thenComposeAsync(
          page -> {
            checkNotOvertaken(page);
            hasBegun = true;
            for (Stored event : page.events()) {
              if (event.number() > to || left == 0) {
                return completedStage(Done.done());
              }
              consumer.accept(deserialize(event));
              connection.counters().replayed();
              next = event.number() + 1;
              left--;
            }
            if (!page.more() || left == 0 || next > to) {
              return completedStage(Done.done());
            }
            return hasTurn ? goOn() : goOnInTurn();
          },
          OwnActors.executor(connection.system()));
    }

    // Without this check the entity would recover without some events, and pass the fence.
    private void checkNotOvertaken(Answer.Events page) {
      boolean missedASnapshot = trustsSnapshots && page.newestSnapshot() >= next;
      if (page.deletedTo() >= next && (hasBegun || missedASnapshot)) {
        throw new JournalException(
            ("the replay of %s needs event %d, but the events up to %d have been deleted."
                    + " The entity must recover from its newest snapshot")
                .formatted(LogText.key(id), next, page.deletedTo()),
            null);
      }
    }

    private PersistentRepr deserialize(Stored event) {
      try {
        return connection.bodies().event(event);
      } catch (Exception e) { // Serializers written in Scala throw checked exceptions, too.
        throw connection
            .counters()
            .unusable(
                "event %d of %s cannot be deserialized: %s"
                    .formatted(event.number(), LogText.key(id), e),
                e);
      }
    }
  }
}
