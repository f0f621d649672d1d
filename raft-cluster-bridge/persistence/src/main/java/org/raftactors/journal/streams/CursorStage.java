package org.raftactors.journal.streams;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.OutHandler;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.machine.Stored;
import org.raftactors.journal.reading.Cursor;
import org.raftactors.journal.reading.Receiver;

/** Opens a cursor for each run of a stream, and asks it for a batch at each pull. */
final class CursorStage extends GraphStage<SourceShape<List<Stored>>> {

  private final Outlet<List<Stored>> out = Outlet.create("RaftJournalQuery.out");
  private final SourceShape<List<Stored>> shape = SourceShape.of(out);
  private final Executor turns;
  private final Function<Receiver, Cursor> cursors;

  /** Takes the executor of the poll, which alone may make and call the cursors. */
  CursorStage(Executor turns, Function<Receiver, Cursor> cursors) {
    this.turns = turns;
    this.cursors = cursors;
  }

  @Override
  public SourceShape<List<Stored>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic implements OutHandler, Receiver {
    private final AsyncCallback<Runnable> inStream = createAsyncCallback(Runnable::run);
    private @Nullable Cursor cursor;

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
      withCursor(Cursor::request);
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
      inStream.invoke(() -> push(out, changes));
    }

    @Override
    public void ended(long at) {
      inStream.invoke(this::completeStage);
    }

    @Override
    public void failed(RuntimeException failure) {
      inStream.invoke(() -> failStage(failure));
    }
  }
}
