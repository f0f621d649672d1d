package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.raftactors.examples.embedding.AgingWarehouseNode;
import org.raftactors.examples.warehouse.Protocol;
import org.raftactors.examples.warehouse.Protocol.Cancel;
import org.raftactors.examples.warehouse.Protocol.Done;
import org.raftactors.examples.warehouse.Protocol.Forget;
import org.raftactors.examples.warehouse.Protocol.GetOpen;
import org.raftactors.examples.warehouse.Protocol.GetOrder;
import org.raftactors.examples.warehouse.Protocol.GetStock;
import org.raftactors.examples.warehouse.Protocol.Line;
import org.raftactors.examples.warehouse.Protocol.Open;
import org.raftactors.examples.warehouse.Protocol.Order;
import org.raftactors.examples.warehouse.Protocol.Pay;
import org.raftactors.examples.warehouse.Protocol.Receive;
import org.raftactors.examples.warehouse.Protocol.Status;
import org.raftactors.examples.warehouse.Protocol.Stock;

/**
 * Places orders at a steady rate, and takes each through its life. An order is deleted only after
 * both its key and the read model have shown the status that follows from the callers' answers.
 */
final class WarehouseLoad implements AutoCloseable {

  /** The article that gets the slow reservation. One order in a hundred also needs it. */
  static final String BAD_KEY = "anvil";

  static final String ORDER_PREFIX = "order-";

  private static final String NEVER_IN_STOCK = "unicorn";
  private static final int ARTICLES = 20;
  private static final int UNITS = 1_000_000_000;
  private static final int CALLERS = 16;

  private final ChaosOptions options;
  private final WarehousePlan plan;
  private final WarehouseClient client;
  private final OrdersDatabase readModel;
  private final Findings findings;
  private final Waiting waiting;
  private final WarehouseJudge judge = new WarehouseJudge();
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(CALLERS);
  private final Set<String> unfinished = ConcurrentHashMap.newKeySet();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong reusedKeys = new AtomicLong();
  private volatile boolean stops;

  private interface Step {
    void run() throws InterruptedException;
  }

  /** One order. It ends with the status of its aim, unless it expires before. */
  private record Life(String key, List<Line> lines, Status aim, SplittableRandom random) {}

  WarehouseLoad(
      ChaosOptions options, WarehouseClient client, OrdersDatabase readModel, Findings findings) {
    this.options = options;
    this.plan = new WarehousePlan(options.seconds());
    this.client = client;
    this.readModel = readModel;
    this.findings = findings;
    this.waiting = new Waiting(options.patienceSeconds());
  }

  void fillStock() throws InterruptedException {
    judge.received(NEVER_IN_STOCK, 0);
    for (int i = 0; i <= ARTICLES; i++) {
      String article = i == ARTICLES ? BAD_KEY : article(i);
      client.require(new Receive(article, UNITS));
      judge.received(article, UNITS);
    }
  }

  private static String article(int number) {
    return "article-" + number % ARTICLES;
  }

  void start() {
    AtomicLong next = new AtomicLong();
    long interval = TimeUnit.SECONDS.toNanos(1) / options.size().rate();
    var unused =
        threads.scheduleAtFixedRate(
            () -> after(0, () -> place(draw(next.incrementAndGet()))),
            0,
            interval,
            TimeUnit.NANOSECONDS);
  }

  void placeSlowOrder() throws InterruptedException {
    var lines = List.of(new Line(BAD_KEY, AgingWarehouseNode.SLOW_UNITS));
    place(new Life(key(0), lines, Status.EXPIRED, new SplittableRandom(options.seed())));
  }

  /** All keys have one length, because longer keys would look like a leak. */
  private static String key(long number) {
    return String.format(Locale.ROOT, "%s%09d", ORDER_PREFIX, number);
  }

  private Life draw(long number) {
    SplittableRandom random = new SplittableRandom(options.seed() + number);
    Status aim =
        switch (random.nextInt(10)) {
          case 0 -> Status.SOLD_OUT;
          case 1 -> Status.CANCELLED;
          case 2, 3, 4 -> Status.EXPIRED;
          default -> Status.PAID;
        };
    int article = random.nextInt(ARTICLES);
    String first = number % 100 == 0 ? BAD_KEY : article(article);
    String second = aim == Status.SOLD_OUT ? NEVER_IN_STOCK : article(article + 1);
    var lines =
        List.of(new Line(first, random.nextInt(1, 10)), new Line(second, random.nextInt(1, 10)));
    return new Life(key(number), lines, aim, random);
  }

  /** Tells whether the order was placed, which it is unless the load has stopped. */
  private boolean place(Life life) throws InterruptedException {
    synchronized (this) {
      if (stops) {
        return false;
      }
      unfinished.add(life.key());
    }
    client.require(new Protocol.Place(life.key(), life.lines()));
    after(life.random().nextLong(plan.periodMillis()), () -> decide(life));
    return true;
  }

  private void decide(Life life) throws InterruptedException {
    boolean reachesAim =
        switch (life.aim()) {
          case PAID -> client.write(new Pay(life.key())) instanceof Done;
          case CANCELLED -> client.write(new Cancel(life.key())) instanceof Done;
          case OPEN, SOLD_OUT, EXPIRED -> true;
        };
    Status due = reachesAim ? life.aim() : Status.EXPIRED;
    after(due == Status.EXPIRED ? plan.payMillis() : 0, () -> awaitEnd(life, due));
  }

  private void awaitEnd(Life life, Status due) throws InterruptedException {
    Order order = client.read(new GetOrder(life.key()), Order.class);
    Status status = order.status();
    if (status == Status.OPEN || order.missing() > 0 || !readModel.shows(life.key(), status)) {
      after(plan.periodMillis() / 2, () -> awaitEnd(life, due));
      return;
    }
    boolean expiredFirst = due == Status.SOLD_OUT && status == Status.EXPIRED;
    if ((status != due && !expiredFirst) || order.missing() < 0) {
      fail("%s is %s, but must be %s with 0 missing".formatted(life.key(), order, due));
    }
    judge.closed(life.key(), life.lines(), expiredFirst ? status : due);
    if (!stops) { // The last orders stay, so that the read model is not empty when it is compared.
      delete(life.key());
    }
    unfinished.remove(life.key());
    if (!life.key().equals(key(0)) && life.random().nextInt(10) == 0) {
      // The key begins again, at any stage of the forgetting of its pairs.
      after(
          life.random().nextLong(7 * plan.periodMillis()),
          () -> reusedKeys.addAndGet(place(life) ? 1 : 0));
    }
  }

  private void delete(String order) throws InterruptedException {
    client.require(new Forget(order));
    judge.deleted(order);
  }

  private void after(long millis, Step step) {
    Runnable guarded =
        () -> {
          try {
            step.run();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } catch (RuntimeException e) {
            if (!threads.isShutdown()) {
              fail(e.toString());
            }
          }
        };
    var unused = threads.schedule(guarded, millis, TimeUnit.MILLISECONDS);
  }

  private void fail(String text) {
    System.err.println("chaos: " + text);
    failures.add(text);
  }

  /** Places and deletes no more orders, and waits until all are closed. */
  void stop() throws InterruptedException {
    synchronized (this) {
      stops = true;
    }
    waiting.pass(plan.periodMillis() + plan.payMillis());
    waiting.until("all orders to end", unfinished::isEmpty);
    findings.violations("an order has gone wrong", List.copyOf(failures));
    findings.violations(
        "an order has not ended in its key or in the read model", List.copyOf(unfinished));
  }

  /** Deletes the orders that have stayed, and returns their number. */
  int deleteRest() throws InterruptedException {
    List<String> rest = judge.orders();
    for (String order : rest) {
      delete(order);
    }
    return rest.size();
  }

  /** Compares everything, again and again while messages may still be on their way. */
  void checkExactness(String when) throws InterruptedException {
    Clock clock = new Clock(0);
    List<String> wrong = differences();
    while (!wrong.isEmpty() && clock.nowMillis() < options.patienceSeconds() * 1_000L) {
      waiting.pass(1_000);
      wrong = differences();
    }
    System.err.printf("chaos: %d differences %s%n", wrong.size(), when);
    findings.violations("the warehouse is wrong " + when, wrong);
  }

  private List<String> differences() throws InterruptedException {
    Map<String, Stock> stock = new HashMap<>();
    for (String article : judge.articles()) {
      stock.put(article, client.read(new GetStock(article), Stock.class));
    }
    return judge.differences(
        stock, readModel.all(), client.read(new GetOpen(""), Open.class).orders());
  }

  long unfinished() {
    return unfinished.size();
  }

  void report(ObjectNode line) {
    judge.report(line);
    line.put("reusedKeys", reusedKeys.get()).put("slowestMs", client.slowestMillis());
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
