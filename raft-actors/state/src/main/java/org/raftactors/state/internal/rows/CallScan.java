package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.raftactors.internal.commands.calls.CallPage;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.core.step.StepBound;

/** Fills one {@link CallPage}. It bounds the calls that it looks at, whether they match or not. */
final class CallScan {

  private static final StepBound MOST_CALLS = new StepBound("calls that a list scans", 2_000, 4);

  private final Call call;
  private final CallPage.Query query;
  private final List<CallPage.Item> found = new ArrayList<>();
  private byte[] lastPlace;
  private long work;
  private long weight;

  CallScan(Call call, CallPage.Query query) {
    this.call = call;
    this.query = query;
    this.lastPlace = query.from();
  }

  /** Returns a page with one call, or an empty page if the key has no such call. */
  static CallPage find(Call call, String key, String id) {
    CallRows rows = new CallRows(call);
    byte[] address = rows.address(key, Text.encode(id));
    byte[] value = rows.get(address);
    return new CallPage(
        new byte[0],
        value == null ? List.of() : List.of(describe(call, CallRows.decode(address, value))));
  }

  CallPage read() {
    byte[] next = new CallRows(call).visit(0, query.last(), query.from(), this::add);
    // The place travels in a URL, so it is as short as it can be.
    int length = next == null ? 0 : Math.max(Long.BYTES, Arrays.mismatch(lastPlace, next) + 1);
    return new CallPage(next == null ? new byte[0] : Arrays.copyOf(next, length), found);
  }

  private boolean add(byte[] address, byte[] value) {
    if (work >= MOST_CALLS.get() || found.size() >= query.limit()) {
      return false;
    }
    PendingCall pending = CallRows.decode(address, value);
    if ((query.kind().isEmpty() || query.kind().equals(pending.kind()))
        && pending.madeAtMillis() <= query.madeUntilMillis()) {
      CallPage.Item item = describe(call, pending);
      weight += item.cancellation().weight();
      if (weight > query.weight() && !found.isEmpty()) {
        return false;
      }
      found.add(item);
    }
    work += 1 + value.length / 1024;
    lastPlace = CallRows.placeOf(address);
    return true;
  }

  private static CallPage.Item describe(Call call, PendingCall it) {
    ScheduledRows deadlines = new ScheduledRows(call, it.key());
    byte[] name = Text.encode(it.id());
    long time = deadlines.timeOfName(name).orElse(StoredCall.NO_DEADLINE);
    byte[] command =
        time == StoredCall.NO_DEADLINE
            ? new byte[0]
            : Objects.requireNonNull(deadlines.commandAt(time, name));
    return new CallPage.Item(it.key(), it.id(), it.kind(), it.madeAtMillis(), time, command);
  }
}
