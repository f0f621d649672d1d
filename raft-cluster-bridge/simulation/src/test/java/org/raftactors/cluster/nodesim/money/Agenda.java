package org.raftactors.cluster.nodesim.money;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.cluster.nodesim.process.World;

/**
 * Judges the scheduled commands of one cluster by the bookings of its accounts. A reminder arrives
 * once and never early. If it was cancelled or replaced before its time, it never arrives.
 */
public final class Agenda {

  public static final String JUDGE = "scheduled commands";

  /** Counts the reminders that have arrived. */
  public static final String ARRIVED = "recording: reminder arrived";

  /** A reminder with the log time at which it is due. */
  public record Item(Order reminder, long dueMillis) {}

  private final World world;

  /** The reminders that must arrive, by their accounts and names. */
  private final Map<String, Item> owed = new TreeMap<>();

  /** Also has those that were due when they were cancelled. */
  private final Map<Order, Item> allowed = new HashMap<>();

  private final Set<Order> inherited = new HashSet<>();

  Agenda(World world) {
    this.world = world;
  }

  /** A restored or recovered state must deliver the reminders that its own bookings leave open. */
  void beginWith(Books books) {
    books.bookings.values().forEach(all -> all.forEach(this::follow));
    inherited.addAll(allowed.keySet());
  }

  void booked(Booking booking) {
    follow(booking);
    Order order = Order.parse(booking.command());
    if (order.kind() == Order.Kind.REMINDER) {
      world.count(ARRIVED + (inherited.contains(order) ? " after a restore or recovery" : ""));
    }
  }

  private void follow(Booking booking) {
    Order order = Order.parse(booking.command());
    String name = order.account() + " " + order.other();
    if (order.kind() == Order.Kind.REMINDER) {
      Item item = allowed.remove(order);
      owed.remove(name, item);
      if (item == null || !booking.sender().equals(order.account())) {
        world.fail(JUDGE, booking + " has arrived, but is not scheduled");
      } else if (booking.millis() < item.dueMillis) {
        world.fail(JUDGE, booking + " has arrived before " + item.dueMillis);
      }
    } else if (order.kind() == Order.Kind.CANCEL) {
      cancel(name, booking);
    } else if (order.kind() == Order.Kind.SCHEDULE) {
      cancel(name, booking);
      Item item = new Item(order.reminder(), booking.millis() + order.cents());
      owed.put(name, item);
      allowed.put(item.reminder, item);
    }
  }

  private void cancel(String name, Booking by) {
    Item item = owed.remove(name);
    if (item != null && by.millis() < item.dueMillis) {
      allowed.remove(item.reminder);
    }
  }

  /** Returns the reminders that have yet to arrive, and are due by some time. */
  public List<Item> dueBy(long millis) {
    return owed.values().stream().filter(each -> each.dueMillis <= millis).toList();
  }

  /** Returns the reminders that may be on their way at a log time. */
  Stream<Order> perhapsSentBy(long millis) {
    return allowed.values().stream().filter(each -> each.dueMillis <= millis).map(Item::reminder);
  }

  /** Judges a state in which no message waits. */
  void demandExact(Books books) {
    Set<Order> expected = owed.values().stream().map(Item::reminder).collect(Collectors.toSet());
    if (!books.scheduled.equals(expected)) {
      world.fail(JUDGE, "the accounts keep " + books.scheduled + " instead of " + expected);
    }
  }
}
