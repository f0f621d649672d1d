package org.raftactors.journal.internal.streams;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.connection.QuerySettings;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Stamps;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.reading.Cursor;
import org.raftactors.journal.internal.reading.EntityCursor;
import org.raftactors.journal.internal.reading.Receiver;
import org.raftactors.journal.internal.reading.Selection;
import org.raftactors.journal.internal.reading.SharedPoll;
import org.raftactors.journal.internal.reading.SlicesCursor;
import org.raftactors.journal.internal.reading.SlicesCursor.Extent;

/** The queries of one actor system, as streams of changes that are not deserialized yet. */
public final class Queries implements Extension {

  private static final long LOWEST_OFFSET = Stamps.lastOffset(Stamps.BEGINNING);

  private static final class Id extends ExtensionId<Queries> {
    static final Id INSTANCE = new Id();

    @Override
    public Queries createExtension(ActorSystem<?> system) {
      QuerySettings settings = QuerySettings.read(system.settings().config());
      return new Queries(Connection.of(system), settings);
    }
  }

  private final Connection connection;
  private final SystemPort port;
  private final SharedPoll poll;
  private final Map<PartitionId, Token> writes = new ConcurrentSkipListMap<>();
  private final AtomicBoolean isWaking = new AtomicBoolean();

  /** Makes the poll for a connection, which a test may provide. Plugins call {@link #of}. */
  public Queries(Connection connection, QuerySettings settings) {
    this.connection = connection;
    this.port = new SystemPort(connection, this::failAll);
    this.poll = new SharedPoll(port, settings);
    connection.requests().afterChanges(this::wrote);
  }

  /** Gives the queries of an actor system. */
  public static Queries of(ClassicActorSystemProvider system) {
    return Adapter.toTyped(system.classicSystem()).registerExtension(Id.INSTANCE);
  }

  Connection connection() {
    return connection;
  }

  /** Emits the events of an entity between two inclusive numbers. */
  public Source<Stored, NotUsed> ofEntity(String id, long from, long to, boolean isLive) {
    Objects.requireNonNull(id, "a query needs a persistence id");
    return source(
        receiver -> new EntityCursor(poll, id, from, to, isLive, receiver), (at, reason) -> {});
  }

  /** Emits the selected changes after an offset. The stream fails if the offset is not ours. */
  public Source<Stored, NotUsed> ofSlices(Selection selection, Offset offset, boolean isLive) {
    long after = offset instanceof Sequence sequence ? Math.max(0, sequence.value()) : -1;
    if (Offset.noOffset().equals(offset)) {
      after = 0;
    } else if (after != 0 && after < LOWEST_OFFSET) {
      return Source.failed(
          new IllegalArgumentException(
              ("the offset %s comes from another journal. This journal takes NoOffset, Sequence(0),"
                      + " or a Sequence of at least %d that it has given. Rebuild the projection"
                      + " from NoOffset, or begin at RaftReadJournal.currentOffset()")
                  .formatted(offset, LOWEST_OFFSET)));
    }
    long position = after;
    Extent extent = isLive ? Extent.LIVE : Extent.CURRENT;
    String name =
        LogText.escape(selection.name()) + " " + selection.minSlice() + "-" + selection.maxSlice();
    return source(
        receiver -> new SlicesCursor(poll, selection, position, extent, receiver),
        (at, reason) -> Monitor.consumerFailed(connection.system(), name, at, reason));
  }

  /**
   * Gives an offset at or after all stored changes and before all later ones, within the deadline.
   */
  public CompletionStage<Offset> currentOffset() {
    var offset = new CompletableFuture<Offset>();
    Selection all = new Selection(Index.EVENT_IDS, "");
    Duration deadline = connection.settings().deadline();
    ActorSystem<?> system = connection.system();
    var timer =
        system
            .scheduler()
            .scheduleOnce(deadline, () -> giveUp(offset, deadline), OwnActors.executor(system));
    port.execute(
        () -> {
          Cursor cursor = new SlicesCursor(poll, all, 0, Extent.END_ONLY, new End(offset, system));
          var unused =
              offset.whenComplete(
                  (value, failure) -> {
                    timer.cancel();
                    port.execute(cursor::close);
                  });
          cursor.open();
        });
    return offset;
  }

  private void giveUp(CompletableFuture<Offset> offset, Duration deadline) {
    offset.completeExceptionally(
        new JournalException(
            "the journal could not find its current offset within %s.deadline = %s: %s"
                .formatted(JournalSettings.PATH, deadline, port.lastProblem()),
            null));
  }

  /** Completes the stage outside the poll's turn, so that the caller's code cannot hold it up. */
  private record End(CompletableFuture<Offset> offset, ActorSystem<?> system) implements Receiver {
    @Override
    public void next(List<Stored> changes) {
      throw new IllegalStateException("no changes were requested");
    }

    @Override
    public void ended(long at) {
      OwnActors.executor(system).execute(() -> offset.complete(Offset.sequence(at)));
    }

    @Override
    public void failed(RuntimeException failure) {
      OwnActors.executor(system).execute(() -> offset.completeExceptionally(failure));
    }
  }

  private Source<Stored, NotUsed> source(
      Function<Receiver, Cursor> cursors, BiConsumer<Long, String> consumerFailed) {
    return Source.fromGraph(new CursorStage(port::execute, cursors, consumerFailed));
  }

  // Writes that arrive together wake the poll once.
  private void wrote(Token token) {
    writes.merge(
        token.partition(), token, (one, other) -> one.index() > other.index() ? one : other);
    if (isWaking.compareAndSet(false, true)) {
      port.execute(this::wake);
    }
  }

  private void wake() {
    isWaking.set(false);
    writes.forEach(
        (partition, token) -> {
          writes.remove(partition, token);
          poll.wrote(token);
        });
  }

  private void failAll(RuntimeException failure) {
    poll.failAll(failure);
  }
}
