package org.raftactors.cluster.nodesim.state;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotReader;
import org.raftactors.StateMachine;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.simulation.SimulatedStore;

/**
 * The {@link Ledger} with its state on disk. Each entry of a key is a row. If it is {@code
 * changed}, it is a bad release that writes the entries in capitals.
 */
public record DiskLedger(PartitionId partition, Ledger.Observer observer, boolean changed)
    implements DiskMachine<String, String, String> {

  /** The first four bytes of a snapshot of rows, which are the letters "RAFT". */
  public static final int SNAPSHOT_BEGINNING = 0x52414654;

  /** Gives a machine the bad release at its next start. */
  public static final String CHANGED = "simulation.changed-apply";

  /** For this entry, the bad release writes another row at each replica. */
  public static final String RANDOM = "random";

  static final int FIRST_ROW = 100_000;

  private record Snapshot(long index, long term, InputStream state) implements SnapshotReader {}

  @Override
  public String apply(ApplyContext context, String command, DiskState state) {
    String key = command.substring(0, command.indexOf(' '));
    Rows rows = state.of(key);
    List<Row> last = rows.scan(RowRange.all().descending(), 1);
    int number = last.isEmpty() ? FIRST_ROW : Integer.parseInt(last.get(0).name()) + 1;
    String entry = command.substring(key.length() + 1);
    if (changed && entry.equals(RANDOM)) {
      entry += System.identityHashCode(this);
    }
    rows.put(
        String.valueOf(number), PlainCodecs.TEXT, changed ? entry.toUpperCase(Locale.ROOT) : entry);
    if (command.endsWith(Ledger.STRAYS)) {
      var unused = state.owns(Ledger.STRAY_KEY); // So only other partitions refuse it.
      query(Ledger.STRAY_KEY, state); // A refusal must undo the row above.
    }
    String value = query(key, state);
    if (!changed) {
      observer.applied(partition, context, key, value);
    }
    return value;
  }

  @Override
  public String query(String key, DiskState state) {
    if (key.equals(Ledger.ALL)) {
      return state.keys(Integer.MAX_VALUE).stream()
          .filter(each -> !Bank.has(each))
          .sorted()
          .map(each -> each + "=" + query(each, state))
          .collect(Collectors.joining("\n"));
    }
    return state.of(key).scan(RowRange.all(), Integer.MAX_VALUE).stream()
        .map(row -> Ledger.append("", row.value(PlainCodecs.TEXT)))
        .collect(Collectors.joining());
  }

  /** Returns the value of each key in the state of a snapshot. */
  public static Map<String, String> read(InputStream state) throws IOException {
    PartitionId any = new PartitionId(1);
    ReplicaSpec spec = new ReplicaSpec("judge", any, new ReplicaId(1), List.of(new ReplicaId(1)));
    StateMachine<String, String, String> machine =
        new SimulatedStore<>(new DiskLedger(any, null, false), 0)
            .start(() -> 0)
            .create(ReplicaContext.of(spec, new KeySpace(1)));
    machine.restore(new Snapshot(1, 1, state));
    return valuesOf(machine);
  }

  static Map<String, String> valuesOf(StateMachine<String, String, String> machine) {
    Map<String, String> values = new TreeMap<>();
    machine
        .query(Ledger.ALL)
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(pair -> values.put(pair[0], pair[1]));
    return values;
  }
}
