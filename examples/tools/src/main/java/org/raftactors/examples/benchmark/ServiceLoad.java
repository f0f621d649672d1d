package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.benchmark.Service.Action;
import org.raftactors.examples.benchmark.Service.Request;
import org.raftactors.examples.chaos.HttpConnection;

/**
 * An open load over HTTP. Each request in flight has a thread, which retries it with its id until
 * it is decided. Beyond a bound, requests wait for their turn, and that counts in their latency.
 */
final class ServiceLoad implements AutoCloseable {

  /** Something that happens to the nodes under load. */
  interface Event {
    void happen(Balancer balancer) throws Exception;
  }

  private static final int CENTS = 5;
  private static final int VISITS_IN_FLIGHT = 64;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Service service;
  private final Balancer balancer;
  private final int accounts;
  private final int mostInFlight;
  private final Semaphore places;
  private volatile @Nullable Throwable failure;

  ServiceLoad(Service service, int accounts, int mostInFlight) {
    this.service = service;
    this.balancer = new Balancer(service);
    this.accounts = accounts;
    this.mostInFlight = mostInFlight;
    this.places = new Semaphore(mostInFlight);
  }

  static List<HttpConnection.Answer> forEachAccount(
      Service service, int accounts, Action action, int cents) {
    try (var load = new ServiceLoad(service, accounts, VISITS_IN_FLIGHT)) {
      Waits waits = new Waits();
      var answers =
          IntStream.range(0, accounts)
              .mapToObj(account -> load.begin(action, account, cents, System.nanoTime(), waits))
              .toList();
      load.awaitAnswers();
      return answers.stream().map(CompletableFuture::join).toList();
    }
  }

  ObjectNode offer(double rate, int seconds) throws Exception {
    return offer(rate, unchanged -> TimeUnit.SECONDS.sleep(seconds));
  }

  /** Returns the figures of all requests that were due during an event, once they are answered. */
  ObjectNode offer(double rate, Event event) throws Exception {
    Waits waits = new Waits();
    AtomicLong end = new AtomicLong(Long.MAX_VALUE);
    Arrivals.Sender sender =
        (number, due) -> {
          int account = ThreadLocalRandom.current().nextInt(accounts);
          var unused = begin(anyAction(), account, CENTS, due, waits);
        };
    var sending = threads.submit(() -> Arrivals.random(rate).run(due -> due < end.get(), sender));
    try {
      event.happen(balancer);
    } finally {
      end.set(System.nanoTime());
    }
    sending.get();
    awaitAnswers();
    return waits.figures();
  }

  /** This is the mix of the aging run. */
  private static Action anyAction() {
    return switch (ThreadLocalRandom.current().nextInt(10)) {
      case 0, 1, 2 -> Action.DEPOSIT;
      case 3, 4, 5 -> Action.TRANSFER;
      case 6, 7 -> Action.WITHDRAW;
      default -> Action.READ;
    };
  }

  private CompletableFuture<HttpConnection.Answer> begin(
      Action action, int account, int cents, long due, Waits waits) {
    Request request = new Request(action, account, cents, ThreadLocalRandom.current().nextLong());
    places.acquireUninterruptibly();
    return CompletableFuture.supplyAsync(() -> decide(request, due, waits), threads)
        .whenComplete(
            (answer, thrown) -> {
              if (thrown != null && failure == null) {
                failure = thrown.getCause();
              }
              places.release();
            });
  }

  private HttpConnection.Answer decide(Request request, long due, Waits waits) {
    LongPredicate inTime = Callers.during(Service.PATIENCE_SECONDS);
    HttpConnection.Answer answer = balancer.attempt(request, waits);
    while (!answer.isDecided()) {
      if (!inTime.test(0) || failure != null || threads.isShutdown()) {
        throw new IllegalStateException(request + " keeps failing with " + answer);
      }
      LockSupport.parkNanos(RETRY_NANOS);
      answer = balancer.attempt(request, waits);
    }
    int partition = service.partitionOf(request.account());
    waits.add(due, System.nanoTime(), partition, request.action() != Action.READ);
    return answer;
  }

  private void awaitAnswers() {
    places.acquireUninterruptibly(mostInFlight);
    places.release(mostInFlight);
    if (failure != null) {
      throw new IllegalStateException(
          "the load of " + service.name + " has ended: " + failure, failure);
    }
  }

  @Override
  public void close() {
    threads.shutdown();
    balancer.close();
  }
}
