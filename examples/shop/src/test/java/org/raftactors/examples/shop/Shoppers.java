package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Customers who each add one nut after the other to a cart of their own. The number of nuts in a
 * restored cart therefore says which of the writes it has.
 */
final class Shoppers implements AutoCloseable {

  private static final int CARTS = 6;

  /** Sends a request to a process, and returns the status and the body of the answer. */
  interface Sender {
    String send(int process, String request) throws IOException, InterruptedException;
  }

  /** A write, with the number of nuts in its answer, or with 0 if it was not acknowledged. */
  private record Write(int cart, Instant began, Instant ended, long nuts) {}

  private final String name;
  private final Sender shop;
  private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(CARTS);
  private Instant killed = Instant.MIN;

  Shoppers(String name, Sender shop) {
    this.name = name;
    this.shop = shop;
    for (int i = 0; i < CARTS; i++) {
      int cart = i;
      var unused = threads.scheduleWithFixedDelay(() -> add(cart), 0, 100, TimeUnit.MILLISECONDS);
    }
  }

  private void add(int cart) {
    Instant began = Instant.now();
    String answer = "";
    try {
      answer = shop.send(1 + cart % 3, "POST /carts/" + name + cart + "/items/nut");
    } catch (IOException e) {
      // The write may have been stored or not.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    writes.add(new Write(cart, began, Instant.now(), answer.startsWith("200") ? nuts(answer) : 0));
  }

  private static long nuts(String answer) {
    return Long.parseLong("0" + answer.substring("200".length()).replaceAll("\\D", ""));
  }

  private List<Write> of(int cart) {
    return writes.stream().filter(write -> write.cart() == cart).toList();
  }

  /** Returns a time before which each cart had a write acknowledged. */
  Instant awaitWrites() {
    await()
        .atMost(Duration.ofMinutes(5))
        .until(
            () ->
                IntStream.range(0, CARTS)
                    .allMatch(cart -> of(cart).stream().anyMatch(write -> write.nuts() > 0)));
    return Instant.now();
  }

  void noteKill() {
    killed = Instant.now();
  }

  /** Checks the promise of a restore point, whose time is rounded down to a millisecond. */
  void checkRestoredTo(Instant point) throws IOException, InterruptedException {
    Instant oldestLost = killed;
    long lost = 0;
    for (int cart = 0; cart < CARTS; cart++) {
      String answer = shop.send(1, "GET /carts/" + name + cart);
      assertThat(answer).startsWith("200");
      long restored = nuts(answer);
      long acknowledged = 0;
      long begun = 0;
      for (Write write : of(cart)) {
        acknowledged = Math.max(acknowledged, write.ended().isBefore(point) ? write.nuts() : 0);
        begun += write.began().isBefore(point.plusMillis(1)) ? 1 : 0;
        if (write.nuts() > restored) {
          lost++;
          oldestLost = write.ended().isBefore(oldestLost) ? write.ended() : oldestLost;
        }
      }
      assertThat(restored)
          .as("the nuts in cart %d at %s", cart, point)
          .isPositive()
          .isBetween(acknowledged, begun);
    }
    System.out.printf(
        "The %s disaster has lost %d of %d writes. The oldest was acknowledged %d ms before the"
            + " kill.%n",
        name,
        lost,
        writes.stream().filter(write -> write.nuts() > 0).count(),
        Duration.between(oldestLost, killed).toMillis());
  }

  @Override
  public void close() {
    threads.shutdownNow();
    await().atMost(Duration.ofMinutes(5)).until(threads::isTerminated);
  }
}
