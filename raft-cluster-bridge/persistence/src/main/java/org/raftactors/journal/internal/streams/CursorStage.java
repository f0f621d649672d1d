package org.raftactors.journal.internal.streams;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.SubscriptionWithCancelException.NonFailureCancellation;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.OutHandler;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.reading.Cursor;
import org.raftactors.journal.internal.reading.Receiver;

/**
 * Opens a cursor for each run of a stream, and emits the changes of its batches. The stage holds
 * each batch itself, so that the batch counts in the buffer for as long as it takes memory.
 */
final class CursorStage extends GraphStage<SourceShape<Stored>> {

  private final Outlet<Stored> out = Outlet.create("RaftJournalQuery.out");
  private final SourceShape<Stored> shape = SourceShape.of(out);
  private final Executor turns;
  private final Function<Receiver, Cursor> cursors;
  private final BiConsumer<Long, String> consumerFailed;

  /**
   * Takes the executor of the poll, which alone may make and call the cursors.
   *
   * @param consumerFailed gets the first offset of a run that has failed downstream, and the reason
   */
  CursorStage(
      Executor turns, Function<Receiver, Cursor> cursors, BiConsumer<Long, String> consumerFailed) {
    this.consumerFailed = consumerFailed;
    this.turns = turns;
    this.cursors = cursors;
  }

  @Override
  public SourceShape<Stored> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic implements OutHandler, Receiver {
    private final AsyncCallback<Runnable> inStream = createAsyncCallback(Runnable::run);
    private @Nullable Cursor cursor;
    private Queue<Stored> batch = new ArrayDeque<>(0);
    private boolean hasEnded;
    private @Nullable String first;
    private long firstOffset;

    Logic() {
      super(shape);
      setHandler(out, this);
    }

    @Override
    public void preStart() {
      turns.execute(
          () -> {
            cursor = cursors.apply(this);
            cursor.open();
          });
    }

    @Override
    public void onPull() {
      if (batch.isEmpty()) {
        withCursor(Cursor::request);
      } else {
        push(out, batch.remove());
        completeIfDrained();
      }
    }

    private void completeIfDrained() {
      if (hasEnded && batch.isEmpty()) {
        completeStage();
      }
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      if (first != null && !(cause instanceof NonFailureCancellation)) {
        consumerFailed.accept(
            firstOffset,
            "it fails with %s at or after %s".formatted(LogText.rootClass(cause), first));
      }
      cancelStage(cause);
    }

    @Override
    public void postStop() {
      withCursor(Cursor::close);
    }

    private void withCursor(Consumer<Cursor> call) {
      turns.execute(
          () -> {
            if (cursor != null) {
              call.accept(cursor);
            }
          });
    }

    @Override
    public void next(List<Stored> changes) {
      inStream.invoke(
          () -> {
            if (first == null) {
              Stored change = changes.get(0);
              first = "number " + change.number() + " of " + LogText.key(change.id());
              firstOffset = change.offset();
            }
            batch = new ArrayDeque<>(changes);
            push(out, batch.remove());
          });
    }

    @Override
    public void ended(long at) {
      inStream.invoke(
          () -> {
            hasEnded = true;
            completeIfDrained();
          });
    }

    @Override
    public void failed(RuntimeException failure) {
      inStream.invoke(() -> failStage(failure));
    }
  }
}
