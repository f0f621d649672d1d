package org.raftactors.journal.plugin;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.util.ByteString;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.internal.connection.CallOrder;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.connection.Texts;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.writing.Outcomes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Writes, deletes and reads durable states. Pekko ignores a failed deletion, and goes on with the
 * next revision. That revision would pass the fence if another instance had written the revision of
 * the deletion. So after a failed deletion, every write of the id fails until the id is read again.
 * A call that no entity can make, and that has not been sent, is no such deletion.
 */
final class StateCalls {

  private static final Logger LOG = LoggerFactory.getLogger(StateCalls.class);
  private static final int MOST_FAILED_DELETIONS = 100_000;
  private static final Change NOTHING =
      new Change(Change.LOG_TIME, List.of(), ByteString.emptyByteString());

  private final Connection connection;
  private final CallOrder order;
  private final Set<String> failedDeletions = ConcurrentHashMap.newKeySet();
  private volatile boolean hasForgottenADeletion;

  StateCalls(Connection connection) {
    this.connection = connection;
    this.order = connection.order();
  }

  CompletionStage<GetObjectResult<Object>> get(String id) {
    return order.beginning(id, () -> getWithoutPermit(id));
  }

  /** Reads for a caller that is no recovering entity, and so has no permit to lend. */
  CompletionStage<GetObjectResult<Object>> getWithoutPermit(String id) {
    return order.recovering(
        id,
        () ->
            read(id)
                .thenApplyAsync(
                    stored -> {
                      var result =
                          new GetObjectResult<>(
                              stored.filter(state -> !state.deleted()).map(this::deserialize),
                              stored.map(Stored::number).orElse(0L));
                      failedDeletions.remove(id);
                      return result;
                    },
                    OwnActors.executor(connection.system())));
  }

  /** Serializes the value in the caller's thread. An empty tag means that there is none. */
  CompletionStage<Done> upsert(String id, long revision, Object value, String tag) {
    List<String> tags = tag.isEmpty() ? List.of() : List.of(Texts.checked("tag", tag));
    Change state = new Change(Change.LOG_TIME, tags, serialize(id, value));
    long room = connection.settings().roomInACommandOf(id);
    if (state.size() > room) {
      throw connection
          .counters()
          .unusable(
              ("nothing was stored for %s: its state has %d bytes, but may have only %d. Make the"
                      + " state smaller, or raise %s on all nodes, up to 8 MiB")
                  .formatted(LogText.key(id), state.size(), room, JournalSettings.MAX_ENTRY_BYTES),
              null);
    }
    checkRevision(id, revision);
    return order.inTurn(id, () -> put(id, revision, false, state));
  }

  CompletionStage<Done> delete(String id, long revision) {
    checkRevision(Texts.checked("persistence id", id), revision);
    return order.inTurn(id, () -> deleting(id, () -> put(id, revision, true, NOTHING)));
  }

  /** Deletes the revision that is stored now, so that a late copy deletes nothing newer. */
  CompletionStage<Done> deleteNewest(String id) {
    return order.inTurn(
        id,
        () ->
            read(id)
                .thenCompose(
                    stored ->
                        stored.isEmpty() || stored.get().deleted()
                            ? completedStage(Done.done())
                            : deleting(
                                id, () -> send(id, stored.get().number() + 1, true, NOTHING))));
  }

  // The failure is noted within the turn, because the entity's next write may be waiting already.
  private CompletionStage<Done> deleting(String id, Supplier<CompletionStage<Done>> deletion) {
    return completedStage(id)
        .thenCompose(same -> deletion.get())
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                noteFailedDeletion(id, Outcomes.unwrapped(failure));
              }
            });
  }

  private void noteFailedDeletion(String id, Throwable failure) {
    LOG.warn(
        "The durable state of {} may not have been deleted: {}",
        LogText.key(id),
        failure.getMessage());
    if (failedDeletions.size() < MOST_FAILED_DELETIONS) {
      failedDeletions.add(id);
    } else if (!failedDeletions.contains(id)) {
      hasForgottenADeletion = true;
    }
  }

  private static void checkRevision(String id, long revision) {
    if (revision < 1) {
      throw notStored(id, "its revision is " + revision + ", but must be at least 1");
    }
  }

  private CompletionStage<Done> put(String id, long revision, boolean deletes, Change state) {
    if (failedDeletions.contains(id)) {
      throw notStored(id, "its deletion has failed, so the entity must recover before it writes");
    } else if (hasForgottenADeletion) {
      throw notStored(
          id,
          "more than %d deletions of durable states have failed, so this process must be restarted"
              .formatted(MOST_FAILED_DELETIONS));
    }
    return send(id, revision, deletes, state);
  }

  private CompletionStage<Done> send(String id, long revision, boolean deletes, Change state) {
    var writeId = connection.setup().newId();
    return connection
        .requests()
        .write(new Command.PutState(id, writeId, revision - 1, revision, deletes, state))
        .thenApply(
            answer -> {
              if (answer instanceof Answer.Fenced fenced) {
                var stale = new StaleWriterException(id, revision, fenced.stored());
                throw deletes ? new DeleteRevisionException(stale.getMessage()) : stale;
              }
              return Done.done();
            });
  }

  private CompletionStage<Optional<Stored>> read(String id) {
    return connection
        .requests()
        .read(new Query.GetState(id))
        .thenApply(
            answer ->
                answer instanceof Answer.State state
                    ? Optional.of(state.stored())
                    : Optional.empty());
  }

  private ByteString serialize(String id, Object value) {
    try {
      return connection.bodies().ofValue(value, Option.empty());
    } catch (Exception e) { // Serializers written in Scala throw checked exceptions, too.
      throw connection
          .counters()
          .unusable(
              "nothing was stored for %s: its state cannot be serialized: %s"
                  .formatted(LogText.key(id), e),
              e);
    }
  }

  private Object deserialize(Stored state) {
    try {
      return connection.bodies().value(state.change().body()).value();
    } catch (Exception e) {
      throw connection
          .counters()
          .unusable(
              "revision %d of %s cannot be deserialized: %s"
                  .formatted(state.number(), LogText.key(state.id()), e),
              e);
    }
  }

  private static JournalException notStored(String id, String reason) {
    return new JournalException(
        "nothing was stored for %s: %s".formatted(LogText.key(id), reason), null);
  }
}
