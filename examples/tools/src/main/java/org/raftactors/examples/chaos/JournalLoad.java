package org.raftactors.examples.chaos;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.raftactors.examples.journal.AccountKind;
import org.raftactors.examples.journal.History;

/**
 * The requests of the journal's workload. They are sent at a fixed rate, however long earlier
 * requests take. A load balancer would avoid a node that is down or starting, and so does this
 * load.
 */
final class JournalLoad implements AutoCloseable {

  /** One request of the load, with its times in nanoseconds of the run. */
  record Timing(long began, long ended, boolean succeeded) {

    boolean isPrompt() {
      return succeeded && ended - began <= TimeUnit.SECONDS.toNanos(1);
    }
  }

  private static final int BUSY_EVENTS = 50;
  private static final int BUSY_BYTES = 64;
  private static final int READERS = 48;

  private final ChaosOptions options;
  private final Accounts accounts;
  private final List<AccountClient> clients;
  private final IntPredicate serves;
  private final Clock clock;
  private final Random random;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<Timing> timings = new ConcurrentLinkedQueue<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger inFlight = new AtomicInteger();

  /** The accounts below this number have had a request. Only the timer's thread uses it. */
  private int begun;

  JournalLoad(
      ChaosOptions options,
      Accounts accounts,
      List<AccountClient> clients,
      IntPredicate serves,
      Clock clock) {
    this.options = options;
    this.accounts = accounts;
    this.clients = clients;
    this.serves = serves;
    this.clock = clock;
    this.random = new Random(options.seed());
    this.begun = accounts.retaining() + 1;
  }

  void start() {
    long interval = TimeUnit.SECONDS.toNanos(1) / options.size().rate();
    var unused = timer.scheduleAtFixedRate(this::sendNext, 0, interval, TimeUnit.NANOSECONDS);
  }

  private void sendNext() {
    Optional<Accounts.Request> drawn = draw();
    if (drawn.isEmpty()) {
      return;
    }
    Accounts.Request request = drawn.get();
    AccountClient client = client(random.nextInt(clients.size()));
    long began = clock.now();
    inFlight.incrementAndGet();
    threads.execute(
        () -> {
          boolean succeeded = send(client, request);
          timings.add(new Timing(began, clock.now(), succeeded));
          inFlight.decrementAndGet();
        });
  }

  /** New accounts begin at an even pace, so that all exist shortly before the time is up. */
  private Optional<Accounts.Request> draw() {
    long token = random.nextLong();
    int count = 1 + random.nextInt(3);
    double due = accounts.size() * (clock.nowMillis() / (options.seconds() * 950.0));
    if (begun < Math.min(due, accounts.size()) && random.nextInt(10) > 0) {
      return accounts.begin(begun++, token, count, false);
    }
    int dice = random.nextInt(100);
    if (dice < 3) {
      return accounts.begin(random.nextInt(Accounts.BUSY), token, BUSY_EVENTS, false);
    } else if (dice < 25) {
      return accounts.begin(random.nextInt(Accounts.BUSY, accounts.retaining()), token, 1, false);
    }
    boolean deletes = dice < 28;
    return accounts.begin(
        random.nextInt(accounts.retaining(), begun), token, deletes ? 1 : count, deletes);
  }

  private AccountClient client(int first) {
    for (int i = 0; i < clients.size(); i++) {
      if (serves.test((first + i) % clients.size())) {
        return clients.get((first + i) % clients.size());
      }
    }
    return clients.get(first);
  }

  private boolean send(AccountClient client, Accounts.Request request) {
    AccountKind kind = accounts.kind(request.account());
    int bytes = kind == AccountKind.BUSY ? BUSY_BYTES : options.size().eventBytes();
    Optional<History> answer = client.send(kind.id(request.account()), request, bytes);
    if (answer.isEmpty()) {
      accounts.unanswered(request);
      return false;
    }
    accounts.answered(request, answer.get()).ifPresent(violations::add);
    return true;
  }

  /** Sends no further request, and tells whether the last requests have ended. */
  boolean stop(Waiting waiting) throws InterruptedException {
    timer.shutdown();
    return waiting.until("the last requests", () -> timer.isTerminated() && inFlight.get() == 0);
  }

  /** Adds an event to each of some accounts. Returns false if an account has not answered. */
  boolean appendToSome(Waiting waiting) throws InterruptedException {
    for (int i = 0; i < accounts.size(); i += 1 + accounts.size() / 40) {
      if (!ask(i, 1, waiting)) {
        return false;
      }
    }
    return true;
  }

  /** Lets every account recover and answer. Returns false if an account has not answered. */
  boolean readAll(Waiting waiting) throws InterruptedException {
    AtomicInteger next = new AtomicInteger();
    AtomicInteger read = new AtomicInteger();
    var unused =
        threads.invokeAll(
            Collections.nCopies(
                READERS,
                () -> {
                  for (int i = next.getAndIncrement();
                      i < accounts.size() && ask(i, 0, waiting);
                      i = next.getAndIncrement()) {
                    read.incrementAndGet();
                  }
                  return true;
                }));
    return read.get() == accounts.size();
  }

  private boolean ask(int account, int newEvents, Waiting waiting) throws InterruptedException {
    AccountClient client = clients.get(account % clients.size());
    return waiting.until(
        "an answer of account " + account,
        () ->
            accounts
                .begin(account, 0, newEvents, false)
                .filter(it -> send(client, it))
                .isPresent());
  }

  List<Timing> timings() {
    return List.copyOf(timings);
  }

  List<String> violations() {
    return List.copyOf(violations);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    threads.shutdownNow();
  }
}
