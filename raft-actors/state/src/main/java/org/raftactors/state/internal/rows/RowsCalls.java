package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.post.Letter;

/**
 * Stores and ends the calls of a partition as committed entries demand, and reads them for the
 * leader. Everything durable is in {@link CallRows}, and is written with the batch. Such an entry
 * fails only together with its state machine, so nothing here is ever undone. Belongs to the {@link
 * RowsPost}.
 */
final class RowsCalls implements StoredCalls {

  /** Bounds the bytes that a page reads, although it keeps no request. */
  private static final int HEAVIEST_PAGE = 1 << 20;

  final UnsettledOutcomes outcomes = new UnsettledOutcomes();

  private final List<CallKind> kinds;
  private final RowsPost.Reads reads;
  private final BooleanSupplier used;
  private final Runnable markUsed;
  private @Nullable Listener listener;

  /** Null until it is needed. */
  private @Nullable CallCounts counts;

  /**
   * Makes the calls of a state machine.
   *
   * @param used tells whether its record says that it may have calls
   * @param markUsed makes the record of the open batch say so
   */
  RowsCalls(List<CallKind> kinds, RowsPost.Reads reads, BooleanSupplier used, Runnable markUsed) {
    this.kinds = kinds;
    this.reads = reads;
    this.used = used;
    this.markUsed = markUsed;
  }

  @Override
  public List<CallKind> kinds() {
    return kinds;
  }

  @Override
  public boolean mayExist() {
    return used.getAsBoolean();
  }

  @Override
  public void listen(@Nullable Listener next) {
    listener = next;
  }

  /** Stores a recorded call. */
  void add(Call call, String key, byte[] id, byte[] value) {
    byte[] address = new CallRows(call).address(key, id);
    PendingCall made = CallRows.decode(address, value);
    counter().changed(address, made.kind(), 1);
    markUsed.run();
    call.writes().insert(address, value); // Its id is new, and most calls end before a write.
    if (listener != null) {
      listener.made(made);
    }
  }

  /** Gives the state the version of its format that has traced letters, as a call does. */
  void markNewFormat() {
    var unused = counter(); // A counter that is made later would look for calls.
    markUsed.run();
  }

  /** Deletes the call that has this name, but not its deadline. Returns its kind, if it existed. */
  @Nullable String end(Call call, String key, byte[] name) {
    if (name.length != CallRows.ID_BYTES || !mayExist()) {
      return null;
    }
    CallRows rows = new CallRows(call);
    byte[] address = rows.address(key, name);
    byte[] value = rows.get(address);
    if (value == null) {
      return null;
    }
    String kind = CallValue.kindOf(value);
    counter().changed(address, kind, -1);
    call.writes().delete(address);
    if (listener != null) {
      listener.ended(kind, Text.decode(name, 0, name.length));
    }
    return kind;
  }

  /** Notes that a key is suspended or resumed, or that its pair with itself stalls or goes on. */
  void keyChanged(String key) {
    if (listener != null) {
      listener.keyChanged(key);
    }
  }

  @Override
  public int unsettled(String kind) {
    return outcomes.count(kind);
  }

  @Override
  public int refused(String kind) {
    return outcomes.refused(kind);
  }

  @Override
  public long setAside(String kind) {
    return outcomes.setAside(kind);
  }

  void rowsReplaced() {
    counts = null;
    outcomes.clear();
    if (listener != null) {
      listener.replaced();
    }
  }

  private CallCounts counter() {
    if (counts == null) {
      counts = new CallCounts(mayExist());
    }
    return counts;
  }

  @Override
  public boolean areCounted() {
    return counter().isComplete();
  }

  void countMore(Call call) {
    counter().step(new CallRows(call));
  }

  long countOf(String kind) {
    return counter().of(kind);
  }

  @Override
  public SortedMap<String, Long> counts() {
    return counter().copy();
  }

  @Override
  public @Nullable StoredCall find(String key, String id) {
    byte[] name = Text.encode(id);
    return reads.<@Nullable StoredCall>read(
        call -> {
          CallRows rows = new CallRows(call);
          byte[] address = rows.address(key, name);
          byte[] value = rows.get(address);
          return value == null
              ? null
              : new StoredCall(
                  CallRows.decode(address, value),
                  call.post.mayHaveSchedules(call)
                      ? new ScheduledRows(call, key).timeOfName(name).orElse(StoredCall.NO_DEADLINE)
                      : StoredCall.NO_DEADLINE,
                  CallValue.requestOf(value),
                  CallValue.traceOf(value));
        });
  }

  @Override
  public Page scan(long first, long last, byte @Nullable [] from, int limit) {
    if (!mayExist()) {
      return new Page(List.of(), null);
    }
    List<PendingCall> found = new ArrayList<>();
    long[] bytes = {0};
    return reads.read(
        call -> {
          byte[] next =
              new CallRows(call)
                  .visit(
                      first,
                      last,
                      from,
                      (address, value) -> {
                        boolean fits = found.size() < limit && bytes[0] < HEAVIEST_PAGE;
                        bytes[0] += address.length + value.length;
                        return fits && found.add(CallRows.decode(address, value));
                      });
          return new Page(found, next);
        });
  }

  @Override
  public byte[] placeOf(String key, String id) {
    return reads.read(call -> CallRows.placeOf(new CallRows(call).address(key, Text.encode(id))));
  }

  @Override
  public boolean isBlocked(String key) {
    return reads.read(
        call -> {
          Suspension suspension = call.post.suspended.of(key);
          return (suspension != null && suspension.rejectsCommands())
              || call.post.isStalled(call, Letter.none(key, key));
        });
  }
}
