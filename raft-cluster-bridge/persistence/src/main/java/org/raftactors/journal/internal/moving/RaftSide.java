package org.raftactors.journal.internal.moving;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.util.ByteString;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.connection.Texts;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Snapshot;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.writing.Deletions;
import org.raftactors.journal.internal.writing.SnapshotCalls;
import scala.Option;

/**
 * The replicated journal. An import marks its write ids, and changes only entities whose newest
 * writes have that mark. So a run after the switch cannot overwrite what the application wrote.
 *
 * <p>A write id is usually a random UUID. The mark replaces its first eight bytes with the six
 * letters {@code import} and two zero bytes.
 */
final class RaftSide implements Side {

  // The upper half of an import's write ids, which is stored. Its version is 0, and not the 4 of a
  // random UUID.
  private static final long IMPORTED = 0x696d_706f_7274_0000L;

  private final Connection connection;
  private final SnapshotCalls snapshots;
  private final Consumer<CompletableFuture<?>> block;

  RaftSide(Connection connection) {
    this(connection, call -> {});
  }

  /** Takes what blocks until a call is done, if the thread is that of a simulation. */
  RaftSide(Connection connection, Consumer<CompletableFuture<?>> block) {
    this.block = block;
    this.connection = connection;
    this.snapshots = new SnapshotCalls(connection);
  }

  @Override
  public Head head(String id, long from) {
    Answer.Events page = replay(id, from, Long.MAX_VALUE, 1);
    return new Head(page.events().isEmpty() ? 0 : page.events().get(0).number(), page.highest());
  }

  @Override
  public long highest(String id) {
    return replay(id, 0, 0, 0).highest();
  }

  @Override
  public List<Event> events(String id, long from, long to, int limit) {
    return replay(id, from, to, limit).events().stream()
        .map(stored -> new Event(connection.bodies().event(stored), stored.change().tags()))
        .toList();
  }

  @Override
  public Recovered recover(String id, long from, long to) {
    Recovered recovered = new Recovered();
    long next = from;
    Answer.Events page;
    do {
      page = replay(id, next, to, Integer.MAX_VALUE);
      for (Stored event : page.events()) {
        recovered.add(event.number(), "");
        next = event.number() + 1;
      }
    } while (page.more());
    return recovered;
  }

  @Override
  public Optional<SelectedSnapshot> newestSnapshot(String id) {
    return await("loading the snapshot", snapshots.loadWithoutPermit(id));
  }

  @Override
  public State state(String id) {
    if (!(read(new Query.GetState(id)) instanceof Answer.State state)) {
      return new State(0, Optional.empty(), "");
    }
    Stored stored = state.stored();
    Change change = stored.change();
    return new State(
        stored.number(),
        stored.deleted()
            ? Optional.empty()
            : Optional.of(connection.bodies().value(change.body()).value()),
        change.tags().stream().findFirst().orElse(""));
  }

  @Override
  public void requireOnlyCopies(String id, Head head) {
    for (Stored last : replay(id, head.highest(), head.highest(), 1).events()) {
      requireImported(last.writeId(), "event " + last.number());
    }
    for (Snapshot snapshot : newestSnapshots(id)) {
      requireImported(snapshot.writeId(), "the snapshot at event " + snapshot.sequenceNr());
    }
  }

  private void requireImported(UUID writeId, String what) {
    if (writeId.getMostSignificantBits() != IMPORTED) {
      throw new Conflict(
          "an application has written %s to %s, so the import does not change it"
              .formatted(what, this));
    }
  }

  @Override
  public void append(String id, long highest, List<Event> events) {
    List<Command.Append> appends = new ArrayList<>();
    long last = highest;
    long room = 0;
    for (Event event : events) {
      ByteString body = connection.bodies().ofEvent(event.stored());
      long time = Math.max(Change.LOG_TIME, event.stored().timestamp());
      Change change =
          checked(
              id,
              "event " + event.number(),
              new Change(time, event.tags(), body),
              EntityMove.SKIP_THEM);
      if (change.size() > room || event.number() != last + 1) {
        appends.add(new Command.Append(id, newWriteId(), last, event.number(), new ArrayList<>()));
        room = connection.settings().roomInACommandOf(id);
      }
      appends.get(appends.size() - 1).events().add(change);
      room -= change.size();
      last = event.number();
    }
    appends.forEach(append -> requireDone(write(append)));
  }

  private Change checked(String id, String what, Change change, String otherwise) {
    change.tags().forEach(tag -> Texts.checked("tag", tag));
    long room = connection.settings().roomInACommandOf(id);
    if (change.size() > room) {
      long needed = JournalSettings.commandBytesFor(id, change.size());
      String remedy =
          needed <= JournalSettings.LARGEST_COMMAND_BYTES
              ? "Raise %s to at least %d on all nodes and in this process"
                  .formatted(JournalSettings.MAX_ENTRY_BYTES, needed)
              : "No setting allows more than 8 MiB. " + otherwise;
      throw new JournalException(
          "%s has %d bytes, but may have only %d. %s".formatted(what, change.size(), room, remedy),
          null);
    }
    return change;
  }

  @Override
  public void skipTo(String id, long highest, long number) {
    Answer answer = write(new Command.Append(id, newWriteId(), highest, number + 1, List.of()));
    // Such a command stores no write id, so its own retry is fenced.
    if (!answer.equals(new Answer.Fenced(number))) {
      requireDone(answer);
    }
  }

  @Override
  public void deleteEvents(String id, long to) {
    await("a deletion", new Deletions(connection).ofEvents(id, to));
  }

  // The entity's own retention might never delete the snapshots of earlier runs.
  @Override
  public void saveSnapshot(SelectedSnapshot snapshot) {
    SnapshotMetadata metadata = snapshot.metadata();
    await("saving the snapshot", snapshots.save(metadata, snapshot.snapshot(), newWriteId()));
    deleteSnapshots(metadata.persistenceId(), 0, metadata.sequenceNr() - 1);
  }

  @Override
  public void deleteSnapshot(SnapshotMetadata snapshot) {
    deleteSnapshots(snapshot.persistenceId(), snapshot.sequenceNr(), snapshot.sequenceNr());
  }

  private void deleteSnapshots(String id, long from, long to) {
    if (from <= to) {
      var criteria = new SnapshotSelectionCriteria(to, Long.MAX_VALUE, from, 0);
      await("a deletion", new Deletions(connection).ofSnapshots(id, criteria));
    }
  }

  private List<Snapshot> newestSnapshots(String id) {
    var query = new Query.FindSnapshots(id, 0, Long.MAX_VALUE, 0, Long.MAX_VALUE, 100, false);
    return ((Answer.Snapshots) read(query)).snapshots();
  }

  @Override
  public boolean replace(String id, State stored, State wanted) {
    if (read(new Query.GetState(id)) instanceof Answer.State state) {
      requireImported(state.stored().writeId(), "revision " + state.stored().number());
    }
    ByteString body =
        wanted
            .value()
            .map(value -> connection.bodies().ofValue(value, Option.empty()))
            .orElse(ByteString.emptyByteString());
    List<String> tags = wanted.tag().isEmpty() ? List.of() : List.of(wanted.tag());
    Change change =
        checked(
            id,
            "the durable state",
            new Change(Change.LOG_TIME, tags, body),
            "Make the state smaller in the source, or give it a serializer that compresses");
    long revision = Math.max(wanted.revision(), stored.revision() + 1);
    boolean deletes = wanted.value().isEmpty();
    requireDone(
        write(
            new Command.PutState(id, newWriteId(), stored.revision(), revision, deletes, change)));
    return true;
  }

  private void requireDone(Answer answer) {
    if (answer instanceof Answer.Fenced fenced) {
      throw new JournalException(
          "another import or an application has written up to number %d to %s during the run"
              .formatted(fenced.stored(), this),
          null);
    }
  }

  private UUID newWriteId() {
    return new UUID(IMPORTED, connection.setup().newId().getLeastSignificantBits());
  }

  private Answer.Events replay(String id, long from, long to, int limit) {
    return (Answer.Events) read(new Query.Replay(id, from, to, limit));
  }

  private Answer read(Query.OfEntity query) {
    return await("a read", connection.requests().read(query));
  }

  private Answer write(Command.OfEntity command) {
    return await("a write", connection.requests().write(command));
  }

  private <T> T await(String what, CompletionStage<T> call) {
    CompletableFuture<T> future = call.toCompletableFuture();
    block.accept(future);
    return Waiting.untilItEnds(what, future);
  }

  @Override
  public String toString() {
    return "the replicated journal";
  }
}
