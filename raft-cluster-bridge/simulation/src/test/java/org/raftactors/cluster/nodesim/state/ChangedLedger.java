package org.raftactors.cluster.nodesim.state;

import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.PlainCodecs;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/**
 * A ledger whose {@code apply} may be changed on its machine, and then leaves a gap between the
 * numbers of a key's rows. The values stay the same, so all other judges still apply. The gap shows
 * on which machines the wrong rows are used, however they got there.
 *
 * @param replica null for a temporary state machine
 */
record ChangedLedger(
    DiskMachine<String, String, String> real,
    Application application,
    @Nullable ReplicaSpec replica)
    implements DiskMachine<String, String, String> {

  @Override
  public String apply(ApplyContext context, String command, DiskState state) {
    String value = real.apply(context, command, state);
    String key = command.substring(0, command.indexOf(' '));
    Rows rows = state.of(key);
    if (application.isChanged()) {
      Row last = lastOf(rows);
      rows.delete(last.name());
      rows.put(String.valueOf(number(last) + 1), PlainCodecs.TEXT, last.value(PlainCodecs.TEXT));
    }
    check(key, rows, value);
    return value;
  }

  /** Each restore is followed by a query of all keys. */
  @Override
  public String query(String query, DiskState state) {
    String answer = real.query(query, state);
    if (query.equals(Ledger.ALL)) {
      answer
          .lines()
          .map(line -> line.split("=", 2))
          .forEach(is -> check(is[0], state.of(is[0]), is[1]));
    } else {
      check(query, state.of(query), answer);
    }
    return answer;
  }

  private void check(String key, Rows rows, String value) {
    long entries = value.chars().filter(each -> each == ' ').count();
    long gap = entries == 0 ? 0 : number(lastOf(rows)) - (DiskLedger.FIRST_ROW + entries - 1);
    if (gap != 0) {
      application.usesWrongRows(replica, key, gap);
    }
  }

  private static Row lastOf(Rows rows) {
    return rows.scan(RowRange.all().descending(), 1).get(0);
  }

  private static int number(Row row) {
    return Integer.parseInt(row.name());
  }
}
