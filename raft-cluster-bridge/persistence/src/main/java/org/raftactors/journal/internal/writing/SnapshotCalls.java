package org.raftactors.journal.internal.writing;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.util.ByteString;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.Bodies;
import org.raftactors.journal.internal.connection.CallOrder;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Snapshot;
import scala.jdk.javaapi.OptionConverters;

/** Saves, loads and deletes the snapshots of entities. */
public final class SnapshotCalls {

  private static final int MAX_BYTES = 64 << 20;
  private static final StepBound MAX_PART_BYTES =
      new StepBound("bytes in a part of an entity's snapshot", 512 << 10, 1024);
  private static final int LOAD_ATTEMPTS = 5;
  private static final int PUBLISH_ATTEMPTS = 3;

  /** A snapshot that has not been deserialized. */
  public record Loaded(Snapshot snapshot, ByteString bytes) {}

  private final Connection connection;
  private final CallOrder order;
  private final WaitingSaves waiting = new WaitingSaves();

  /** Takes the connection of the actor system. */
  public SnapshotCalls(Connection connection) {
    this.connection = connection;
    this.order = connection.order();
  }

  /** Saves a snapshot in parts, and publishes it with the last part. */
  public CompletionStage<Done> save(SnapshotMetadata metadata, Object value) {
    return save(metadata, value, connection.setup().newId());
  }

  /** Saves a snapshot under a write id that has never been used. */
  public CompletionStage<Done> save(SnapshotMetadata metadata, Object value, UUID writeId) {
    return saveBytes(metadata, serialize(metadata, value), writeId);
  }

  /** Saves a snapshot that is serialized already. */
  public CompletionStage<Done> saveBytes(
      SnapshotMetadata metadata, ByteString bytes, UUID writeId) {
    String id = metadata.persistenceId();
    if (bytes.size() > MAX_BYTES) {
      String text = "the snapshot of %s has %d bytes, but a snapshot may have only 64 MiB";
      throw connection.counters().unusable(text.formatted(LogText.key(id), bytes.size()), null);
    }
    int size =
        (int)
            Math.max(1, Math.min(MAX_PART_BYTES.get(), connection.settings().roomInACommandOf(id)));
    int parts = (bytes.size() + size - 1) / size;
    Snapshot snapshot = new Snapshot(metadata.sequenceNr(), metadata.timestamp(), writeId, parts);
    Runnable end = waiting.admit(id, bytes.size());
    return order
        .inTurnOfSnapshots(id, () -> saveFrom(0, id, snapshot, bytes, size))
        .whenComplete((done, failure) -> end.run());
  }

  private ByteString serialize(SnapshotMetadata metadata, Object value) {
    try {
      return connection.bodies().ofValue(value, metadata.metadata());
    } catch (Exception e) { // Serializers written in Scala throw checked exceptions, too.
      String text = "the snapshot of %s was not saved, because it cannot be serialized: %s";
      throw connection
          .counters()
          .unusable(text.formatted(LogText.key(metadata.persistenceId()), e), e);
    }
  }

  private CompletionStage<Done> saveFrom(
      int part, String id, Snapshot snapshot, ByteString rest, int size) {
    if (part < snapshot.parts() - 1) {
      return write(new Command.SavePart(id, snapshot.writeId(), part, rest.take(size)))
          .thenCompose(done -> saveFrom(part + 1, id, snapshot, rest.drop(size), size));
    }
    return publish(new Command.PublishSnapshot(id, snapshot, rest), PUBLISH_ATTEMPTS);
  }

  // Most snapshots replace nothing, so only a refusal tells which snapshot is to be replaced.
  private CompletionStage<Done> publish(Command.PublishSnapshot publication, int attempts) {
    return write(publication)
        .thenCompose(
            answer -> {
              if (answer instanceof Answer.Snapshots stored && attempts > 1) {
                return publish(publication.replacing(stored.snapshots().get(0)), attempts - 1);
              } else if (answer instanceof Answer.Fenced erased) {
                String text =
                    "the snapshot of %s was not saved, because the entity is erased up to number"
                        + " %d";
                throw new JournalException(
                    text.formatted(LogText.key(publication.id()), erased.stored()), null);
              } else if (answer != Answer.Plain.DONE) {
                String text =
                    "the snapshot of %s was not saved, because a later save has overtaken it,"
                        + " or because a deletion has removed its parts";
                throw new JournalException(text.formatted(LogText.key(publication.id())), null);
              }
              return completedStage(Done.done());
            });
  }

  /** Loads the newest snapshot that matches for a recovering entity, and reads its events ahead. */
  public CompletionStage<Optional<SelectedSnapshot>> load(
      String id, SnapshotSelectionCriteria criteria, Instance caller) {
    return order
        .beginning(id, () -> inTurn(id, () -> findWithEvents(id, criteria, caller)))
        .thenCompose(found -> finishInTurn(id, criteria, found))
        .whenComplete(
            (found, failure) -> {
              // With snapshot-is-optional, Pekko goes on after a failure as if there were none.
              boolean hasNone = failure != null || found.isEmpty();
              if (hasNone && criteria.equals(SnapshotSelectionCriteria.latest())) {
                order.withoutSnapshot().put(id, failure == null, 0);
              }
            });
  }

  /** Loads the newest snapshot for a caller that is no entity, and so has no permit to lend. */
  public CompletionStage<Optional<SelectedSnapshot>> loadWithoutPermit(String id) {
    SnapshotSelectionCriteria criteria = SnapshotSelectionCriteria.latest();
    return inTurn(id, () -> findNewest(id, criteria))
        .thenCompose(found -> finishInTurn(id, criteria, found));
  }

  /** Loads the newest snapshot for an operator, who also needs one that cannot be deserialized. */
  public CompletionStage<Optional<Loaded>> loadBytes(String id) {
    SnapshotSelectionCriteria criteria = SnapshotSelectionCriteria.latest();
    return findNewest(id, criteria)
        .thenCompose(found -> finish(id, criteria, found, LOAD_ATTEMPTS, Loaded::new));
  }

  private CompletionStage<Answer.Snapshots> inTurn(
      String id, Supplier<CompletionStage<Answer.Snapshots>> find) {
    return order.inTurnOfSnapshots(id, () -> order.recovering(id, find));
  }

  private CompletionStage<Answer.Snapshots> findWithEvents(
      String id, SnapshotSelectionCriteria criteria, Instance caller) {
    long askedAt = connection.setup().nanoTime();
    return find(id, criteria, Query.FindSnapshots.WITH_EVENTS)
        .thenApply(
            answer -> {
              if (!(answer instanceof Answer.Recovery(var found, var page))) {
                return (Answer.Snapshots) answer;
              }
              var ahead = new CallOrder.ReadAhead(caller, found.nextEvent(), page, askedAt);
              order.readAhead().put(id, ahead, page.bytes());
              return found;
            });
  }

  private CompletionStage<Optional<SelectedSnapshot>> finishInTurn(
      String id, SnapshotSelectionCriteria criteria, Answer.Snapshots found) {
    Supplier<CompletionStage<Optional<SelectedSnapshot>>> rest =
        () -> finish(id, criteria, found, LOAD_ATTEMPTS, (at, bytes) -> selected(id, at, bytes));
    return found.snapshots().stream().allMatch(snapshot -> snapshot.parts() == 1)
        ? rest.get()
        : order.inTurnOfSnapshots(id, () -> order.replaying(id, rest));
  }

  private <T> CompletionStage<Optional<T>> finish(
      String id,
      SnapshotSelectionCriteria criteria,
      Answer.Snapshots found,
      int attempts,
      BiFunction<Snapshot, ByteString, T> reader) {
    if (found.snapshots().isEmpty()) {
      return completedStage(Optional.empty());
    }
    Snapshot snapshot = found.snapshots().get(0);
    return loadFrom(1, id, snapshot, found.firstPart())
        .thenComposeAsync(
            bytes -> {
              if (bytes.isPresent()) {
                return completedStage(Optional.of(reader.apply(snapshot, bytes.get())));
              } else if (attempts == 1) {
                String text =
                    "each snapshot of %s was deleted while it was loaded; two instances may run";
                throw new JournalException(text.formatted(LogText.key(id)), null);
              }
              return findNewest(id, criteria)
                  .thenCompose(next -> finish(id, criteria, next, attempts - 1, reader));
            },
            OwnActors.executor(connection.system()));
  }

  private CompletionStage<Optional<ByteString>> loadFrom(
      int part, String id, Snapshot snapshot, ByteString loaded) {
    if (part == snapshot.parts()) {
      return completedStage(Optional.of(loaded));
    }
    return connection
        .requests()
        .read(new Query.LoadPart(id, snapshot.writeId(), part))
        .thenCompose(
            answer ->
                answer instanceof Answer.Part next
                    ? loadFrom(part + 1, id, snapshot, loaded.concat(next.bytes()))
                    : completedStage(Optional.empty()));
  }

  private SelectedSnapshot selected(String id, Snapshot snapshot, ByteString bytes) {
    Bodies.Value value;
    try {
      value = connection.bodies().value(bytes);
    } catch (Exception e) {
      String text = "the snapshot of %s at event %d cannot be deserialized: %s";
      throw connection
          .counters()
          .unusable(text.formatted(LogText.key(id), snapshot.sequenceNr(), e), e);
    }
    var metadata = OptionConverters.toScala(value.metadata());
    return new SelectedSnapshot(
        new SnapshotMetadata(id, snapshot.sequenceNr(), snapshot.timestamp(), metadata),
        value.value());
  }

  private CompletionStage<Answer.Snapshots> findNewest(
      String id, SnapshotSelectionCriteria criteria) {
    return find(id, criteria, 1).thenApply(Answer.Snapshots.class::cast);
  }

  private CompletionStage<Answer> find(String id, SnapshotSelectionCriteria criteria, int limit) {
    var query =
        new Query.FindSnapshots(
            id,
            criteria.minSequenceNr(),
            criteria.maxSequenceNr(),
            criteria.minTimestamp(),
            criteria.maxTimestamp(),
            limit,
            true);
    return connection.requests().read(query);
  }

  private CompletionStage<Answer> write(Command.OfEntity command) {
    return connection.requests().write(command);
  }
}
