package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.examples.embedding.WalletNode;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.internal.commands.post.Posts;

/** One node of the wallet without HTTP, which also makes its share of the load. */
final class WalletServer {

  static final String ACCOUNTS = "benchmark.accounts";

  private static final int LONGEST_NAME = 64;
  private static final int CREDIT_SECONDS = 60;

  private final int usualAccounts = Integer.getInteger(ACCOUNTS, 0);
  private final WalletNode wallet;
  private final Posts posts;

  private final Costs costs;

  private WalletServer(ActorSystem<Void> system) {
    wallet = new WalletNode(system, Wallet.application(system));
    posts = Posts.get(system);
    costs = new Costs(system);
  }

  /**
   * Runs one node with the settings of the first service.
   *
   * @param arguments as of {@link BenchmarkServer#configuration}
   * @throws Exception if the node cannot start; the launcher sees the end of the output
   */
  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    Config config = configuration(arguments);
    var server =
        new WalletServer(
            ActorSystem.create(Behaviors.empty(), "wallet", ConfigFactory.load(config)));
    sayings.say("ready");
    sayings.obey(
        words -> sayings.inBackground(same -> sayings.say("done " + server.obey(same)), words));
  }

  /** Returns the settings of the first service, with four partitions unless a property wins. */
  static Config configuration(String[] arguments) {
    // A bulk load has no impatient callers, so it keeps the library's longer deadline.
    return place(arguments)
        .withFallback(ConfigFactory.parseString("raft-actors.node.partitions = 4"))
        .withFallback(ConfigFactory.parseResources("wallet.conf"))
        .withoutPath("raft-actors.admin")
        .withoutPath("raft-actors.node.client.exactly-once.deadline");
  }

  /** Returns the settings that tell a node who and where it is. */
  static Config place(String[] arguments) {
    Config all = BenchmarkServer.configuration(arguments);
    Config place = ConfigFactory.empty();
    for (String path :
        List.of(
            "raft-actors.node.node-id",
            "raft-actors.node.initial-nodes",
            "raft-actors.persistence.rocksdb.store.directory",
            "pekko.remote.artery.canonical.hostname",
            "pekko.remote.artery.canonical.port")) {
      place = place.withValue(path, all.getValue(path));
    }
    return place;
  }

  /** A load is written as its name, window, seconds, and the two ends of a range of numbers. */
  private ObjectNode obey(List<String> words) throws Exception {
    if (words.get(0).equals("costs")) {
      return costs.read();
    } else if (words.get(0).equals("backlog")) {
      return Results.figures().put("messages", posts.backlog().messages());
    }
    int[] n = words.stream().skip(1).mapToInt(Integer::parseInt).toArray();
    LongPredicate inTime = Callers.during(n[1]);
    LongPredicate inRange = i -> n[2] + i < n[3];
    Supplier<String> any = () -> name(ThreadLocalRandom.current().nextInt(n[2], n[3]));
    Callers callers =
        switch (words.get(0)) {
          case "open" -> new Callers(inRange, i -> deposit(name(n[2] + i), Bank.OPENING_CENTS));
          case "fill" -> new Callers(inRange, i -> deposit(name(i % usualAccounts), 1));
          case "audit" -> new Callers(inRange, i -> read(name(n[2] + i)));
          case "deposit" -> new Callers(inTime, i -> deposit(any.get(), 1));
          case "transfer" -> new Callers(inTime, i -> transfer(any.get(), any.get()));
          case "read" -> new Callers(inTime, i -> read(any.get()));
          case "credit" -> credits(inTime, n[2], n[3]);
          default -> throw Sayings.unknown(words);
        };
    return callers.run(n[0]);
  }

  /** Returns a lone caller that pays the first account from the others, and awaits each credit. */
  private Callers credits(LongPredicate inTime, int first, int end) {
    String payee = name(first);
    long before = wallet.balance(payee).toCompletableFuture().join();
    return new Callers(
        inTime,
        i -> {
          var debit = transfer(name(ThreadLocalRandom.current().nextInt(first + 1, end)), payee);
          LongPredicate isPatient = Callers.during(CREDIT_SECONDS);
          return () -> debit.send().thenCompose(any -> balanceAbove(payee, before + i, isPatient));
        });
  }

  private CompletionStage<Long> balanceAbove(String account, long cents, LongPredicate isPatient) {
    return wallet
        .balance(account)
        .thenCompose(
            balance -> {
              if (balance > cents) {
                return CompletableFuture.completedStage(balance);
              } else if (isPatient.test(0)) {
                return balanceAbove(account, cents, isPatient);
              }
              throw new IllegalStateException("a credit is missing after " + CREDIT_SECONDS + " s");
            });
  }

  /** The further accounts of the case {@code many} have long names, to outgrow the caches. */
  private String name(long number) {
    String name = "account" + number;
    return number < usualAccounts ? name : name + "_".repeat(LONGEST_NAME - name.length());
  }

  private Callers.Request deposit(String account, int cents) {
    String id = newId();
    return () -> wallet.deposit(id, account, cents);
  }

  private Callers.Request transfer(String from, String to) {
    String id = newId();
    return () -> wallet.transfer(id, from, to, 1);
  }

  private Callers.Request read(String account) {
    return () -> wallet.balance(account);
  }

  static String newId() {
    var random = ThreadLocalRandom.current();
    return new UUID(random.nextLong(), random.nextLong()).toString();
  }
}
