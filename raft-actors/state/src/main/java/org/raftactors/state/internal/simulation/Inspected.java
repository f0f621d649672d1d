package org.raftactors.state.internal.simulation;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.ApplyContext;
import org.raftactors.PlainCodecs;
import org.raftactors.StateMachine;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;

/**
 * Adds a query for all rows to a state machine, so that the checks compare the rows themselves.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class Inspected<C, Q, R> implements DiskMachine<C, Q, R> {

  private enum Own {
    ALL_ROWS
  }

  private final DiskMachine<C, Q, R> machine;

  /** Wraps the application's state machine. */
  public Inspected(DiskMachine<C, Q, R> machine) {
    this.machine = machine;
  }

  /** Lists all rows of an instance that runs this class, as text. */
  @SuppressWarnings("unchecked") // The adapter passes queries and answers on as objects.
  public Object rowsOf(StateMachine<C, Q, R> instance) {
    return instance.query((Q) Own.ALL_ROWS);
  }

  @Override
  public R apply(ApplyContext context, C command, DiskState state) {
    return machine.apply(context, command, state);
  }

  @Override
  @SuppressWarnings("unchecked") // Only rowsOf sees the list.
  public R query(Q query, DiskState state) {
    return query instanceof Own ? (R) allRows(state) : machine.query(query, state);
  }

  private static List<String> allRows(DiskState state) {
    List<String> rows = new ArrayList<>();
    for (String key : state.keys(Integer.MAX_VALUE)) {
      for (Row row : state.of(key).scan(RowRange.all(), Integer.MAX_VALUE)) {
        rows.add(key + "/" + text(row.nameBytes()) + "=" + text(row.value(PlainCodecs.BYTES)));
      }
    }
    return rows;
  }

  /** Different bytes give different texts. */
  private static String text(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte each : bytes) {
      boolean plain = each >= ' ' && each <= '~' && each != '%' && each != '=';
      text.append(plain ? String.valueOf((char) each) : "%%%02x".formatted(each));
    }
    return text.toString();
  }
}
