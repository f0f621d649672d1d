package org.raftactors.internal.core.once;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.raftactors.internal.core.post.IdRows;

/**
 * Tells for the requests of one round, in their order, whether the table is sure to admit them. It
 * does not change the table. A wrong no costs a retry. A wrong yes is a bug, which voids the rest
 * of its round, because later commands have seen writes that never happen. So each change of the
 * table's rules must pass {@code ForecastTest}.
 */
public final class Forecast {

  private final TableState table;
  private final long millis;

  /** The ids, timers, tickets and lanes that earlier requests of the round may have changed. */
  private final Set<Object> named = new HashSet<>();

  private final Map<LaneId, LaneState> lanes = new HashMap<>();
  private int addedIds;

  Forecast(TableState table, long millis) {
    this.table = table;
    this.millis = millis;
  }

  /** Begins the round's view of the ids in rows. */
  public StoredIds storedIds(IdRows draft, long log) {
    return new StoredIds(table, draft, log);
  }

  /** Must see every request of the round, also those without commands. */
  public boolean isSure(Envelope request) {
    ExactlyOnceEntry entry = request.entry();
    long at = entry.position();
    if (entry instanceof ExactlyOnceEntry.Once e) {
      boolean isNew = !named.contains(new Key(at, e.id())) && !table.knows(e, request.owner());
      return (StoredIds.covers(e) || addsToHeap(e)) && isNew;
    } else if (entry instanceof ExactlyOnceEntry.Numbered e) {
      return isSure(e);
    } else if (entry instanceof ExactlyOnceEntry.Fire e) {
      Deferred timer = table.timers.firedBy(e);
      return named.add(new Key(at, e.timer())) && timer != null && timer.dueMillis() <= millis;
    } else if (entry instanceof ExactlyOnceEntry.Decide e) {
      Deferred ticket = table.tickets.open.get(new Key(at, e.ticket()));
      return named.add(new Key(at, e.ticket()))
          && e.commit()
          && ticket != null
          && ticket.dueMillis() > millis
          && e.body().equals(ticket.body());
    } else if (entry instanceof ExactlyOnceEntry.SetTimer e) {
      name(at, e.timer(), e.request());
    } else if (entry instanceof ExactlyOnceEntry.CancelTimer e) {
      name(at, e.timer(), e.request());
    } else if (entry instanceof ExactlyOnceEntry.Close e) {
      named.add(e.lane());
    }
    return entry instanceof ExactlyOnceEntry.Plain;
  }

  /** Asks a copy of the lane, so that the lane's own rules decide. */
  private boolean isSure(ExactlyOnceEntry.Numbered entry) {
    LaneState lane = lanes.computeIfAbsent(entry.lane(), table.lanes::copy);
    return lane != null
        && !named.contains(lane.id)
        && lane.expiresAt > table.latestClock(millis)
        && lane.takes(entry);
  }

  /** Notes an id that is to be stored on the heap, and tells whether there is room for it. */
  public boolean addsToHeap(ExactlyOnceEntry.Once request) {
    named.add(new Key(request.position(), request.id()));
    return table.ids.size() + addedIds++ < ExactlyOnceTable.MAX_IDS;
  }

  private void name(long position, Id timer, Id request) {
    named.add(new Key(position, timer));
    named.add(new Key(position, request));
    addedIds++;
  }
}
