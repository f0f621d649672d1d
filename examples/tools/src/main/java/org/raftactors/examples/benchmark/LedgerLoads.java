package org.raftactors.examples.benchmark;

import static org.raftactors.examples.benchmark.Work.account;
import static org.raftactors.examples.benchmark.Work.weight;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;

/**
 * The loads of a {@link Ledger}. A write results in its change of the weighted sum of the money.
 */
final class LedgerLoads {

  static final String FEW_LINES = "few/";

  private static final int ITEMS = 11;
  private static final int ORDERS = 1_024;
  private static final int REMINDERS_A_SECOND = 4;

  private final ActorSystem<?> system;
  private final RaftClient<Ledger.Command, Ledger.Query, Ledger.Result> client;
  private final List<Ledger.Order> orders =
      Stream.generate(LedgerLoads::order).limit(ORDERS).toList();

  LedgerLoads(
      ActorSystem<?> system, RaftClient<Ledger.Command, Ledger.Query, Ledger.Result> client) {
    this.system = system;
    this.client = client;
  }

  RaftClient<Ledger.Command, Ledger.Query, Ledger.Result> client() {
    return client;
  }

  ObjectNode run(Work work) throws IOException {
    int size = (int) work.size();
    return switch (work.what()) {
      case "deposit" -> work.run(i -> write(new Ledger.Deposit(account(i)), weight(i)));
      case "call" -> work.run(i -> write(new Ledger.Bill(account(i)), 2 * weight(i)));
      case "remind" -> work.run(i -> remind(i, Optional.of(Instant.ofEpochMilli(work.size()))));
      case "peak" -> peak(work);
      case "book" -> work.run(i -> write(new Ledger.Book(account(i), Ledger.LINES, size), 0));
      case "book-few" -> work.run(i -> write(new Ledger.Book(account(i), FEW_LINES, size), 0));
      case "scan" -> work.run(i -> scan(i, size));
      case "list" -> work.run(_ -> list(Ledger.LINES, Ledger.Line.class, size));
      case "list-few" -> work.run(_ -> list(FEW_LINES, Ledger.Line.class, size));
      case "list-bytes" -> work.run(_ -> list(Ledger.BYTES, byte[].class, size));
      case "bytes" -> work.run(i -> write(new Ledger.StoreBytes(account(i), Work.noise(size)), 0));
      case "order" ->
          work.run(
              i -> write(new Ledger.StoreOrder(account(i), orders.get(work.any() % ORDERS)), 0));
      case "audit" -> work.run(i -> () -> balance(i, 0).thenApply(cents -> cents * weight(i)));
      default -> throw Sayings.unknown(List.of(work.what()));
    };
  }

  static Ledger.Order order() {
    RandomGenerator random = ThreadLocalRandom.current();
    Supplier<Ledger.Item> item =
        () ->
            new Ledger.Item(
                "SKU-" + random.nextInt(1 << 30),
                "An article called " + random.nextLong(),
                random.nextInt(1, 10),
                BigDecimal.valueOf(random.nextInt(100_000), 2));
    List<Ledger.Item> items = Stream.generate(item).limit(ITEMS).toList();
    return new Ledger.Order(
        UUID.randomUUID(), Instant.now(), "Customer " + random.nextLong(), items);
  }

  Callers.Request write(Ledger.Command command, long change) {
    RequestId id = Work.newId();
    return () ->
        client
            .proposeOnce(command, id)
            .thenApply(
                outcome -> {
                  outcome.resultOrThrow();
                  return change;
                });
  }

  CompletionStage<Long> balance(int number, int extraMillis) {
    return client
        .read(new Ledger.Query(account(number), 0, extraMillis), ReadLevel.LINEARIZABLE)
        .thenApply(outcome -> ((Ledger.Balance) outcome.resultOrThrow()).cents());
  }

  private Callers.Request remind(int number, Optional<Instant> at) {
    return write(new Ledger.Remind(account(number), WalletServer.newId(), at), weight(number));
  }

  /** Makes transfers, beside which a further caller schedules a few commands a second. */
  private ObjectNode peak(Work work) {
    var transfers =
        FeatureServer.inThread(
            () ->
                work.run(
                    from -> {
                      int to = work.any();
                      return write(
                          new Ledger.Transfer(account(from), account(to)),
                          weight(to) - weight(from));
                    }));
    long done = 0;
    long sum = 0;
    do {
      long next = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) / REMINDERS_A_SECOND;
      Callers one = new Callers(i -> i == 0, _ -> remind(work.any(), Optional.empty()));
      sum += one.run(1).path("sum").asLong();
      done++;
      Callers.waitUntil(next);
    } while (!transfers.isDone());
    ObjectNode figures = transfers.join();
    return figures
        .put("done", done + figures.path("done").asLong())
        .put("sum", sum + figures.path("sum").asLong());
  }

  private Callers.Request scan(int number, int lines) {
    return () ->
        client
            .read(new Ledger.Query(account(number), lines, 0), ReadLevel.LINEARIZABLE)
            .thenApply(it -> require(lines, ((Ledger.Lines) it.resultOrThrow()).lines().size()));
  }

  /** Decodes every row with a prefix. */
  private Callers.Request list(String prefix, Class<?> type, int rows) {
    return () ->
        client
            .rows(prefix)
            .map(row -> row.value(type))
            .runFold(0, (count, _) -> count + 1, system)
            .thenApply(count -> require(rows, count));
  }

  private static long require(int expected, int found) {
    if (found != expected) {
      throw new Callers.WrongAnswer(
          "a read has returned " + found + " rows instead of " + expected);
    }
    return 0;
  }
}
