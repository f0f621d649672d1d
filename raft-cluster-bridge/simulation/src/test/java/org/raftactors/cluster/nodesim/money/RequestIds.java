package org.raftactors.cluster.nodesim.money;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.cluster.nodesim.process.World;

/**
 * Judges the request ids of recorded orders in one cluster. A late retry is a harmless {@link
 * Order.Kind#RETRY}, which must get the first answer, and is booked only if the id has expired. If
 * all attempts of an order name one end, no retry may ever be booked. Copies of one call share an
 * end too, and {@link Money} finds their second booking.
 */
public final class RequestIds {

  /** Counts the late retries that got the first answer. */
  public static final String REPEATED = "recording: first answer repeated";

  /** Counts the retries that came after their id had expired. */
  public static final String EXPIRED = "recording: id expired";

  private final World world;
  private final Map<String, Duration> lives = new HashMap<>();
  private final Map<String, List<Booking>> bookings = new HashMap<>();
  private final Map<String, Instant> ends = new HashMap<>();
  private final List<Order> orders = new ArrayList<>();

  RequestIds(World world) {
    this.world = world;
  }

  /** A restored or recovered state must have the id of each order that it has booked. */
  void beginWith(Books books, RequestIds parent) {
    lives.putAll(parent.lives);
    ends.putAll(parent.ends);
    books.bookings.values().forEach(all -> all.forEach(this::booked));
  }

  /** Notes that an order is sent with an id that has this time to live. */
  public void sent(Order order, Duration life) {
    lives.put(order.id(), life);
  }

  /** Gives all attempts of an order one end, before the first of them. */
  public void endsAt(Order order, Instant end) {
    ends.put(order.request(), end);
  }

  public Optional<Instant> endOf(Order order) {
    return Optional.ofNullable(ends.get(order.request()));
  }

  /** Returns the booked orders that have an id. */
  public List<Order> orders() {
    return Collections.unmodifiableList(orders);
  }

  void booked(Booking booking) {
    Order order = Order.parse(booking.command());
    Duration life = lives.get(order.request());
    if (life == null || !booking.sender().isEmpty()) {
      return;
    }
    List<Booking> earlier = bookings.computeIfAbsent(order.request(), any -> new ArrayList<>());
    if (earlier.isEmpty()) {
      orders.add(order);
    } else if (ends.containsKey(order.request())) {
      world.fail("exactly once", booking + " has the id and the end of " + earlier);
    } else {
      // An id ages with the time of the log, and in an idle partition with the leader's clock.
      Booking last = earlier.get(earlier.size() - 1);
      long age = Math.max(booking.millis() - last.millis(), booking.ranAt() - last.ranAt());
      world.count(EXPIRED);
      if (age < life.toMillis()) {
        world.fail(
            "exactly once", "%s has the id of %s after only %d ms".formatted(booking, last, age));
      }
    }
    earlier.add(booking);
  }

  /** Judges the answer to a late retry. */
  public void answered(Order retry, Booking answer) {
    Order first = Order.parse(answer.command());
    if (!bookings.get(retry.request()).contains(answer)) {
      world.fail(
          "exactly once",
          retry + " got " + answer + " instead of " + bookings.get(retry.request()));
    } else if (!first.equals(retry)) {
      boolean isInherited = first.id().charAt(0) != retry.id().charAt(0);
      world.count(REPEATED + (isInherited ? " after a restore or recovery" : ""));
    }
  }
}
