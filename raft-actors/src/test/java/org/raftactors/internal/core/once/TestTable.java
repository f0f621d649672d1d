package org.raftactors.internal.core.once;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.Outcome.Kind;

/** A table with a log before it. Its state machine answers each command with the command. */
final class TestTable {
  final List<String> applied = new ArrayList<>();
  ExactlyOnceTable table;
  long millis = 1_000_000;
  long index;

  /** The key of the following request ids and timers. Release 0.2.0 sends none. */
  Id owner = new Id(1, 1);

  TestTable() {
    this(Long.MAX_VALUE);
  }

  TestTable(long keptResultBytes) {
    table = new ExactlyOnceTable(Images.PARTITION, keptResultBytes);
  }

  static Body body(String command) {
    return Body.of(Command.of(command.getBytes(UTF_8)));
  }

  static Id id(long number) {
    return new Id(0, number);
  }

  LogEntry append(byte[] bytes) {
    return new LogEntry(++index, 2, millis, EntryKind.HOSTED, Payload.of(bytes));
  }

  Outcome apply(LogEntry entry) {
    return table.apply(
        entry,
        hosted -> {
          byte[] command = hosted.body().commands().get(0).toArray();
          applied.add(new String(command, UTF_8));
          return command;
        });
  }

  Outcome apply(ExactlyOnceEntry entry) {
    return apply(
        append(
            Envelope.encode(entry, Envelope.canBeOwned(entry) ? owner : Envelope.NO_OWNER, false)));
  }

  void expect(Kind kind, ExactlyOnceEntry entry) {
    assertThat(apply(entry).kind()).as("%s", entry).isEqualTo(kind);
  }

  LaneId open(long ttlMillis) {
    return new LaneId(Images.PARTITION, apply(new Open(ttlMillis)).index());
  }

  Decide commit(Id ticket) {
    return table.complete(new Decide(0, ticket, true, Body.NONE));
  }
}
