package org.raftactors.state.internal.rows;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.recording.RunningCommand;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.post.IdRows;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.state.DiskMachine;

/**
 * Runs commands on drafts, and writes recorded changes. These take the way of a command's own
 * writes, so digests and letters are the same for both. Belongs to its {@link RowsMachine}.
 *
 * @param <C> commands
 */
final class RowsRecorder<C> implements Recorder {

  private final RowsMachine<C, ?, ?> rows;
  private final DiskMachine<C, ?, ?> application;
  private final boolean records;

  RowsRecorder(RowsMachine<C, ?, ?> rows, DiskMachine<C, ?, ?> application, boolean records) {
    this.rows = rows;
    this.application = application;
    this.records = records;
  }

  @Override
  public boolean records() {
    return records;
  }

  @Override
  public void redo(ApplyContext context, byte[] changes) {
    rows.write(
        context,
        call -> {
          call.trace = Changes.traceOf(changes);
          Changes.readWithMarks(
              changes,
              (kind, key, first, second, mark) ->
                  redo(call, context, kind, text(key), first, second, mark));
          return call;
        });
  }

  private void redo(
      Call call,
      ApplyContext context,
      Changes.Kind kind,
      String key,
      byte[] first,
      byte[] second,
      byte[] mark) {
    switch (kind) {
      case PUT -> call.writes().put(Layout.join(call.prefixOf(key), first), second);
      case DELETE -> call.writes().delete(Layout.join(call.prefixOf(key), first));
      case DELETE_RANGE -> {
        byte[] prefix = call.prefixOf(key);
        byte[] end = second.length == 0 ? Layout.afterKey(prefix) : Layout.join(prefix, second);
        call.writes().deleteRange(Layout.join(prefix, first), end);
      }
      case SEND -> rows.post().redoSend(call, context, Letter.none(key, text(first)), mark, second);
      case SCHEDULE -> {
        rows.post().schedule(call, key, first, second);
        rows.post().watchForLoop(call, context, key, second);
      }
      case CALL -> rows.post().calls().add(call, key, first, CallValue.traced(second, call.trace));
      case CLOCK -> call.raiseClock(ByteBuffer.wrap(first).getLong());
      default -> throw new IllegalArgumentException(kind + " changes nothing");
    }
  }

  /** A simulation postpones recurring commands at its end, so that they come to rest. */
  private static OptionalLong earliestSchedule(ApplyContext context) {
    return OptionalLong.of(
        context instanceof BatchContext host ? host.earliestSchedule().orElse(0) : 0);
  }

  private static String text(byte[] bytes) {
    return Text.decode(bytes, 0, bytes.length);
  }

  @Override
  public void reportChanges(@Nullable LongConsumer keys) {
    rows.reportChanges(keys);
  }

  @Override
  public void changeIds(ApplyContext context, Consumer<IdRows> change) {
    rows.write(
        context,
        call -> {
          change.accept(new SectionsOfIds(call, call.writes()));
          return call;
        });
  }

  @Override
  public Suspension.Summary suspensions() {
    return rows.post().suspended.summary();
  }

  @Override
  public @Nullable Suspension suspensionOf(String key) {
    return rows.post().suspended.of(key);
  }

  @Override
  public Draft draft(ValueCheck check) {
    return new RowsDraft(records ? check : null);
  }

  /**
   * A second overlay above the applied rows. Messages and calls are only noted, since no command
   * reads them.
   */
  private final class RowsDraft implements Draft {
    private final Overlay changed = new Overlay();
    private final Call base = rows.draft(changed);
    private long clock = base.finalClock();
    private long clockBeforeEntry = clock;
    private final @Nullable ValueCheck check;

    RowsDraft(@Nullable ValueCheck check) {
      this.check = check;
    }

    @Override
    public void beginEntry() {
      changed.begin(true);
      clockBeforeEntry = clock;
    }

    @Override
    @SuppressWarnings("unchecked") // The application's codec has decoded the command.
    public Object run(ApplyContext context, Object command, boolean hasCaller, Changes changes) {
      Call call =
          new Call(
              base.post,
              base.access,
              base.reader,
              base.keySpace,
              base.spaces,
              clock,
              context::owns,
              changed);
      RowsPost post = rows.post();
      call.recordIn(changes, check, context);
      call.scheduleFrom(records ? () -> earliestSchedule(context) : OptionalLong::empty);
      if (records) {
        call.callBy(new NewCalls(call, context, hasCaller));
      }
      call.sendBy(
          (from, to, message) ->
              post.send(
                  call,
                  context,
                  from,
                  to,
                  post.commands.encodeMessage(call, to, message),
                  hasCaller));
      Object result =
          call.run(
              state ->
                  rows.withOneKey(
                      call,
                      host -> context.target().or(() -> host.keyOf(command)),
                      one -> application.apply(context, (C) command, one)));
      if (call.finalClock() != clock) {
        clock = call.finalClock();
        call.note(Changes.Kind.CLOCK, "", ByteBuffer.allocate(Long.BYTES).putLong(clock).array());
      }
      return result;
    }

    @Override
    public void watch(RunningCommand command) {
      base.access.watch(command);
    }

    @Override
    public void undoEntry() {
      base.access.check(); // A failure of the storage never becomes a verdict.
      changed.undoEntry();
      clock = clockBeforeEntry;
    }

    @Override
    public IdRows ids() {
      return new SectionsOfIds(base, changed);
    }

    @Override
    public long bytes() {
      return changed.bytes();
    }
  }
}
