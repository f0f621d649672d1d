package org.raftactors.cluster.nodesim.clients;

import java.util.Map;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Booking;
import org.raftactors.cluster.nodesim.money.Books;

/**
 * Keeps a read model of the accounts' rows, and rebuilds it again and again. A command writes a
 * numbered booking and then the row {@code last}, and pages have them in that order, too. So a row
 * that is skipped, repeats or goes back fails the run at once.
 */
final class ProjectedRows extends MovingProjection
    implements RaftProjection.RowHandler<Map<String, String>> {

  ProjectedRows(Calls calls) {
    super(calls, "read model");
  }

  @Override
  RaftProjection<?, ?, ?, ?> projection(NodeProcess at) {
    return RaftProjection.ofRows("rows", at.client(), this, "", this);
  }

  /** Deletes the offset now and then, as an operator does to get a rebuild. */
  void resetSometimes() {
    if (random.nextInt(50) == 0) {
      offset = "";
    }
  }

  void finish(Books books) {
    finish(
        () ->
            Bank.MAIN_ACCOUNTS.stream()
                .allMatch(
                    key -> {
                      String last = books.lastBooking(key);
                      return numberOf(values, Bank.keyOfBookings(key) + " last")
                          >= (last.isEmpty() ? -1 : Booking.parse(last).number());
                    }));
  }

  private static int numberOf(Map<String, String> copy, String name) {
    return Integer.parseInt(copy.getOrDefault(name, "-1"));
  }

  @Override
  public void put(Map<String, String> copy, KeyedRow row) {
    boolean isLast = row.name().equals("last");
    if (!Bank.has(row.key()) || !(isLast || row.name().startsWith("booking "))) {
      return;
    }
    int number = Booking.parse(row.value(PlainCodecs.TEXT)).number();
    int booked = numberOf(copy, row.key());
    if (isLast
        ? number != booked || number <= numberOf(copy, row.key() + " last")
        : number != booked + 1) {
      calls.world.fail(
          "exactly once",
          "%s gets number %d in %s of %s after %s"
              .formatted(this, number, row.name(), row.key(), copy));
    }
    copy.put(row.key() + (isLast ? " last" : ""), String.valueOf(number));
  }

  @Override
  public void delete(Map<String, String> copy, String key, byte[] name) {
    if (Bank.has(key) && !Bank.SHORT_LIVED.contains(key)) {
      calls.world.fail("exactly once", this + " deletes a row of the account " + key);
    }
  }

  @Override
  public void deleteRange(Map<String, String> copy, String key, byte[] from, byte[] to) {
    delete(copy, key, from);
  }

  @Override
  public void clear(Map<String, String> copy) {
    copy.clear();
  }

  @Override
  public void copied(Map<String, String> copy) {
    calls.world.count(copy.isEmpty() ? "read model begun" : "read model rebuilt");
  }
}
