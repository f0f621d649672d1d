package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Checks the wallet's view and its backups. One thread deposits into some rich accounts in turn, so
 * their balances at any instant follow from the number of deposits. A search after each deposit
 * must give exactly these balances, and so must a backup.
 */
final class WalletWitness implements AutoCloseable {

  private static final int ACCOUNTS = 8;
  private static final int RICH = 900_000_000;
  private static final int PAUSE_MILLIS = 50;

  private final AgingClient client;
  private final Findings findings;
  private final Waiting waiting;
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final FutureTask<Boolean> running = new FutureTask<>(this::run);

  /** The time after each deposit's answer. */
  private final List<Instant> deposits = Collections.synchronizedList(new ArrayList<>());

  private volatile boolean stops;

  WalletWitness(ChaosOptions options, List<Place> places, IntPredicate serves, Findings findings) {
    this.client = new AgingClient(options, places, serves, 0, new AtomicLong());
    this.findings = findings;
    this.waiting = new Waiting(options.patienceSeconds());
  }

  /** Opens the accounts, and begins the deposits. */
  void start() throws InterruptedException {
    for (int i = 0; i < ACCOUNTS; i++) {
      client.decide("POST /w" + i + "/deposit/" + RICH, "opening");
    }
    thread.execute(running);
  }

  private boolean run() throws InterruptedException {
    for (int number = 0; !stops; number++) {
      client.decide("POST /w" + number % ACCOUNTS + "/deposit/1", "witness-" + number);
      deposits.add(Instant.now());
      List<String> found = search(RICH).stream().sorted().toList();
      if (!found.equals(balancesAfter(number + 1))) {
        findings.violation("after deposit %s, a search gives %s".formatted(number + 1, found));
        return false;
      }
      waiting.pass(PAUSE_MILLIS);
    }
    return true;
  }

  private static List<String> balancesAfter(long deposits) {
    return IntStream.range(0, ACCOUNTS)
        .mapToObj(i -> "w" + i + " " + (RICH + (deposits + ACCOUNTS - 1 - i) / ACCOUNTS))
        .toList();
  }

  /** Returns the lines of all pages. The first line of a page names the next page. */
  private List<String> search(int leastCents) throws InterruptedException {
    List<String> found = new ArrayList<>();
    String token = "";
    do {
      var page = client.decide("GET /-/view/" + leastCents + "/" + token, "");
      if (page.status() != 200) {
        throw new IllegalStateException("a search was rejected as " + page.text());
      }
      List<String> lines = page.text().lines().toList();
      token = lines.getFirst().substring("next ".length());
      found.addAll(lines.subList(1, lines.size()));
    } while (!token.isEmpty());
    return found;
  }

  long depositsBefore(Instant time) {
    return List.copyOf(deposits).stream().filter(each -> each.isBefore(time)).count();
  }

  void stop() throws InterruptedException, ExecutionException {
    stops = true;
    running.get();
  }

  private List<String> rows() throws InterruptedException {
    return client.decide("GET /-/rows", "").text().lines().toList();
  }

  /** Compares the whole view with the rows, between two equal listings of these rows. */
  void checkView(String when) throws InterruptedException {
    Clock clock = new Clock(0);
    List<String> rows;
    List<String> found;
    do {
      rows = rows();
      found = search(0);
    } while (!rows.equals(rows()) && clock.nowMillis() < 60_000);
    Set<String> missing = new TreeSet<>(rows);
    missing.removeIf(row -> balanceIn(row) < RICH && balanceIn(row) % 5 == 0);
    List<String> surplus = found.stream().filter(row -> !missing.remove(row)).toList();
    findings.violations("the view lacks a row " + when, List.copyOf(missing));
    findings.violations("the view has a wrong row " + when, surplus);
    List<Long> order = found.stream().map(WalletWitness::balanceIn).toList();
    if (!order.equals(order.stream().sorted().toList())) {
      findings.violation("the view is out of order " + when);
    }
  }

  private static long balanceIn(String line) {
    return Long.parseLong(line.substring(line.indexOf(' ') + 1));
  }

  /** A restored backup must show one instant, which is not before its beginning. */
  void checkInstant(Instant begun) throws InterruptedException {
    List<String> found = rows().stream().filter(row -> balanceIn(row) >= RICH).sorted().toList();
    long count = found.stream().mapToLong(row -> balanceIn(row) - RICH).sum();
    if (!found.equals(balancesAfter(count)) || count < depositsBefore(begun)) {
      findings.violation(
          "a backup that began after %s deposits has %s".formatted(depositsBefore(begun), found));
    }
  }

  void report(ObjectNode line) {
    line.put("searches", deposits.size());
  }

  @Override
  public void close() {
    thread.shutdownNow();
    client.close();
  }
}
