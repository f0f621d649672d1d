package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.core.Role;
import org.raftactors.examples.recipes.Ledger;
import org.raftactors.examples.recipes.Ledger.Order;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/**
 * One node of the case {@code transfers}. It runs the manual's ledger, and counts the credits that
 * its own replicas apply. A failed request fails the whole measurement.
 */
final class LedgerServer {

  private static final int ACCOUNTS = 10_000;
  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final SplittableRandom random = new SplittableRandom(1);
  private final Semaphore credits = new Semaphore(0);
  private final RaftNode node;
  private final RaftClient<Order, String, Long> client;

  private LedgerServer(ActorSystem<Void> system) {
    var codecs =
        new Codecs<>(CborCodec.evolving(Order.class), PlainCodecs.TEXT, CborCodec.of(Long.class))
            .withKeys(Order::account, account -> account);
    var application = RaftApplication.of(codecs, StateStore.get(system).factory(counted(credits)));
    node = RaftNode.get(system);
    node.start(application).toCompletableFuture().join();
    client = node.client(application);
  }

  private static DiskMachine<Order, String, Long> counted(Semaphore credits) {
    Ledger ledger = new Ledger();
    return new DiskMachine<>() {
      @Override
      public Long apply(ApplyContext context, Order order, DiskState state) {
        Long balance = ledger.apply(context, order, state);
        context.sender().ifPresent(sender -> credits.release());
        return balance;
      }

      @Override
      public Long query(String account, DiskState state) {
        return ledger.query(account, state);
      }
    };
  }

  /**
   * Runs one node.
   *
   * @param arguments as of {@link BenchmarkServer#configuration}
   * @throws Exception if the node cannot start; the launcher sees the end of the output
   */
  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    LedgerServer server =
        new LedgerServer(
            ActorSystem.create(
                Behaviors.empty(), "benchmark", BenchmarkServer.configuration(arguments)));
    sayings.say("ready");
    sayings.obey(
        words -> sayings.inBackground(same -> sayings.say("done " + server.obey(same)), words));
  }

  private synchronized ObjectNode obey(List<String> words) throws Exception {
    int[] n = words.stream().skip(1).mapToInt(Integer::parseInt).toArray();
    return switch (words.get(0)) {
      case "open" ->
          KvLoad.run(
              n[0], i -> i < ACCOUNTS, i -> propose(KvLoad.key(i), 1 << 30, Optional.empty()));
      case "deposit" ->
          KvLoad.run(n[0], KvLoad.during(n[1]), i -> propose(anyAccount(), 1, Optional.empty()));
      case "transfer" -> transfer(n[0], n[1]);
      case "credit" -> credit(n[0]);
      default -> throw Sayings.unknown(words);
    };
  }

  /** The time for the rate runs until this node has applied the last credit. */
  private ObjectNode transfer(int window, int seconds) throws InterruptedException {
    AtomicInteger sent = new AtomicInteger();
    long start = System.nanoTime();
    ObjectNode figures =
        KvLoad.run(
            window,
            KvLoad.during(seconds),
            i -> {
              sent.incrementAndGet();
              return propose(anyAccount(), 1, Optional.of(anyAccount()));
            });
    awaitCredits(sent.get());
    double all = (System.nanoTime() - start) / 1e9;
    return figures
        .put("seconds_to_last_credit", Results.thousandths(all))
        .put("ops_s", Math.round(sent.get() / all));
  }

  /**
   * Makes one transfer at a time, and waits for its credit. The targets are in partitions that this
   * node leads, because a follower learns of a commit later.
   */
  private ObjectNode credit(int seconds) throws InterruptedException {
    Set<PartitionId> led =
        node.partitions().toCompletableFuture().join().stream()
            .filter(status -> status.role() == Role.LEADER)
            .map(PartitionStatus::partition)
            .collect(Collectors.toSet());
    List<String> targets =
        IntStream.range(0, ACCOUNTS)
            .mapToObj(KvLoad::key)
            .filter(account -> led.contains(node.partitionFor(account)))
            .toList();
    return KvLoad.run(
        1,
        KvLoad.during(seconds),
        i -> {
          String to = targets.get(random.nextInt(targets.size()));
          CompletionStage<?> debit = propose(anyAccount(), 1, Optional.of(to));
          awaitCredits(1);
          return debit;
        });
  }

  private void awaitCredits(int count) {
    try {
      if (!credits.tryAcquire(count, DEADLINE.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("credits are missing after " + DEADLINE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private String anyAccount() {
    return KvLoad.key(random.nextInt(ACCOUNTS));
  }

  /** Retries a command that was rejected, as it is while the backlog is full. */
  private CompletionStage<Long> propose(String account, int cents, Optional<String> to) {
    return propose(new Order(account, cents, to), System.nanoTime() + DEADLINE.toNanos());
  }

  private CompletionStage<Long> propose(Order order, long until) {
    return client
        .propose(order.account(), order, DEADLINE)
        .thenCompose(
            outcome ->
                outcome instanceof ProposalResult.Rejected && System.nanoTime() - until < 0
                    ? CompletableFuture.runAsync(() -> {}, AFTER_PAUSE)
                        .thenCompose(due -> propose(order, until))
                    : CompletableFuture.completedStage(outcome.resultOrThrow()));
  }
}
