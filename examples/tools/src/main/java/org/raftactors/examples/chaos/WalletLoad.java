package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Sends requests to the wallet at a steady rate, and keeps the balance that each account must have.
 * Each write is retried with its id until it is decided, so no balance is in doubt.
 */
final class WalletLoad implements AutoCloseable {

  private static final int CALLERS = 64;
  private static final int CALLERS_OF_A_PEAK = 768;

  /** A peak has as many transfers as the steady load has requests in this time. */
  private static final int SECONDS_IN_A_PEAK = 10;

  private static final int OPENING_CENTS = 1_000;
  private static final int PAYEES = 2;
  private static final int MOST_FINDINGS = 10;

  /** A request that no caller could send for this long is dropped, and counts as failed. */
  private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ChaosOptions options;
  private final List<Place> places;
  private final IntPredicate serves;
  private final Findings findings;
  private final Waiting waiting;
  private final AtomicLongArray balances;
  private final Set<Long> fees = ConcurrentHashMap.newKeySet();
  private final AtomicLong next = new AtomicLong();
  private final AtomicLong inPeaks = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong slowestMillis = new AtomicLong();
  private final ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
  private List<Future<Boolean>> running = List.of();
  private volatile boolean stops;

  private interface Work {
    void run(Caller caller) throws InterruptedException;
  }

  WalletLoad(ChaosOptions options, List<Place> places, IntPredicate serves, Findings findings) {
    this.options = options;
    this.places = places;
    this.serves = serves;
    this.findings = findings;
    this.waiting = new Waiting(options.patienceSeconds());
    this.balances = new AtomicLongArray(options.size().entities());
  }

  void openAccounts() throws InterruptedException, ExecutionException {
    join(
        inAllCallers(
            caller -> {
              for (int i = caller.number; i < balances.length(); i += CALLERS) {
                caller.decide("POST /a" + i + "/deposit/" + OPENING_CENTS, "opening");
                balances.set(i, OPENING_CENTS);
              }
            }));
  }

  void start(Clock clock, Promptness promptness) {
    long interval = TimeUnit.SECONDS.toNanos(1) / options.size().rate();
    running =
        inAllCallers(
            caller -> {
              while (!stops) {
                long number = next.getAndIncrement();
                long due = number * interval;
                waiting.pass(TimeUnit.NANOSECONDS.toMillis(due - clock.now()));
                boolean isSent = clock.now() - due < BACKLOG_NANOS;
                if (isSent) {
                  operate(caller, number);
                } else {
                  dropped.incrementAndGet();
                }
                promptness.count(due, clock.now(), isSent);
              }
            });
  }

  private void operate(Caller caller, long number) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(options.seed() + number);
    int account = random.nextInt(balances.length());
    int cents = 1 + random.nextInt(100);
    int kind = random.nextInt(10);
    if (kind < 2) {
      caller.decide("GET /a" + account, "");
    } else if (kind < 5) {
      if (caller.write(account, "deposit/" + cents, number).status() == 200) {
        balances.addAndGet(account, cents);
      }
    } else if (kind < 7) {
      var answer = caller.write(account, "withdraw/" + cents, number);
      if (answer.status() == 200) {
        fees.add(answer.number());
        balances.addAndGet(account, -cents - answer.number());
      }
    } else {
      transfer(caller, number, random);
    }
  }

  private void transfer(Caller caller, long id, SplittableRandom random)
      throws InterruptedException {
    int account = random.nextInt(balances.length());
    int payee = (account + 1 + random.nextInt(PAYEES)) % balances.length();
    int cents = 1 + random.nextInt(100);
    if (caller.write(account, "transfer/a" + payee + "/" + cents, id).status() == 200) {
      balances.addAndGet(account, -cents);
      balances.addAndGet(payee, cents);
    }
  }

  /** Adds transfers from many further callers, who never pause. Returns when all are decided. */
  void peak() throws InterruptedException, ExecutionException {
    AtomicLong left = new AtomicLong((long) SECONDS_IN_A_PEAK * options.size().rate());
    Work work =
        caller -> {
          while (left.getAndDecrement() > 0) {
            long id = -inPeaks.incrementAndGet();
            transfer(caller, id, new SplittableRandom(options.seed() + id));
          }
        };
    ExecutorService further = Executors.newVirtualThreadPerTaskExecutor();
    try {
      join(inCallers(CALLERS_OF_A_PEAK, further, work));
    } finally {
      further.shutdownNow();
    }
  }

  /** Returns the number of builds that have decided a withdrawal. */
  int builds() {
    return fees.size();
  }

  void stop() throws InterruptedException, ExecutionException {
    stops = true;
    join(running);
    if (AgingPlan.of(options).isFull() && dropped.get() > next.get() / 10) {
      findings.doubt("the load was not steady: " + dropped + " requests could not be sent");
    }
  }

  /** Compares all balances, again and again while transfers may still be on their way. */
  void checkMoney(String when) throws InterruptedException, ExecutionException {
    Set<String> wrong = ConcurrentHashMap.newKeySet();
    Clock clock = new Clock(0);
    do {
      wrong.clear();
      join(
          inAllCallers(
              caller -> {
                for (int i = caller.number; i < balances.length(); i += CALLERS) {
                  long found = caller.decide("GET /a" + i, "").number();
                  if (found != balances.get(i)) {
                    wrong.add(
                        "a%d has %d cents instead of %d".formatted(i, found, balances.get(i)));
                  }
                }
              }));
    } while (!wrong.isEmpty() && clock.nowMillis() < options.patienceSeconds() * 1_000L);
    findings.violations("a balance is wrong " + when, List.copyOf(wrong));
  }

  void report(ObjectNode line) {
    line.put("dropped", dropped.get())
        .put("transfersInPeaks", inPeaks.get())
        .put("slowestMs", slowestMillis.get())
        .put("builds", builds())
        .put("cents", IntStream.range(0, balances.length()).mapToLong(balances::get).sum());
  }

  private List<Future<Boolean>> inAllCallers(Work work) {
    return inCallers(CALLERS, threads, work);
  }

  private List<Future<Boolean>> inCallers(int callers, ExecutorService executor, Work work) {
    return IntStream.range(0, callers)
        .mapToObj(
            number ->
                executor.submit(
                    () -> {
                      Caller caller = new Caller(number);
                      try {
                        work.run(caller);
                        return true;
                      } finally {
                        caller.client.close();
                      }
                    }))
        .toList();
  }

  private static void join(List<Future<Boolean>> callers)
      throws InterruptedException, ExecutionException {
    for (Future<Boolean> caller : callers) {
      caller.get();
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }

  /** One thread of the load. */
  private final class Caller {
    private final AgingClient client;
    private final int number;

    Caller(int number) {
      this.number = number;
      this.client = new AgingClient(options, places, serves, number, slowestMillis);
    }

    /** Repeats one write in a hundred, as if its answer had been lost. */
    HttpConnection.Answer write(int account, String operation, long id)
        throws InterruptedException {
      String request = "POST /a" + account + "/" + operation;
      var first = decide(request, "order-" + id);
      var second = id % 100 == 0 ? decide(request, "order-" + id) : first;
      if (!second.equals(first) && findings.violations().size() < MOST_FINDINGS) {
        findings.violation("%s got %s, but its retry got %s".formatted(request, first, second));
      }
      return first;
    }

    HttpConnection.Answer decide(String request, String id) throws InterruptedException {
      return client.decide(request, id);
    }
  }
}
