package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A load on all nodes of the wallet. Each payer opens an account with ten cents, and pays three of
 * them to the shop. It sends each request once, so that no retry can hide a lost write.
 */
final class Payers implements AutoCloseable {

  private static final int THREADS_OF_EACH_NODE = 3;

  private enum Outcome {
    APPLIED,
    NOT_APPLIED,
    UNKNOWN
  }

  private record Payer(String account, Outcome deposit, Outcome transfer) {

    List<Long> possibleBalances() {
      return switch (deposit) {
        case NOT_APPLIED -> List.of(0L);
        case UNKNOWN -> List.of(0L, 10L);
        default ->
            transfer == Outcome.UNKNOWN
                ? List.of(10L, 7L)
                : List.of(transfer == Outcome.APPLIED ? 7L : 10L);
      };
    }
  }

  private final WalletCluster cluster;
  private final AtomicLong numbers = new AtomicLong();
  private final Queue<Payer> payers = new ConcurrentLinkedQueue<>();
  private final Map<NodeProcess, AtomicLong> acknowledged = new ConcurrentHashMap<>();
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(3 * THREADS_OF_EACH_NODE);
  private final List<Future<?>> writers = new ArrayList<>();

  Payers(WalletCluster cluster) {
    this.cluster = cluster;
    repeat("/shop/deposit/1", "balance 1");
    for (NodeProcess node : cluster.nodes()) {
      acknowledged.put(node, new AtomicLong());
      for (int i = 0; i < THREADS_OF_EACH_NODE; i++) {
        writers.add(threads.scheduleWithFixedDelay(() -> pay(node), 0, 300, TimeUnit.MILLISECONDS));
      }
    }
  }

  private void pay(NodeProcess node) {
    String account = "payer-" + numbers.incrementAndGet();
    Reply reply = post(node, depositOf(account));
    if (reply.status() == Reply.NOT_SENT) {
      return;
    }
    Outcome deposit = judge(node, reply, "balance 10");
    Outcome transfer =
        deposit == Outcome.APPLIED
            ? judge(node, post(node, transferOf(account)), "balance 7")
            : Outcome.NOT_APPLIED;
    payers.add(new Payer(account, deposit, transfer));
  }

  private Outcome judge(NodeProcess node, Reply reply, String expected) {
    assertThat(reply.status()).as("%s", reply).isIn(200, 503, 504, Reply.NOT_SENT, Reply.NO_ANSWER);
    if (reply.status() == 200) {
      assertThat(reply.body().strip()).isEqualTo(expected);
      Objects.requireNonNull(acknowledged.get(node)).incrementAndGet();
      return Outcome.APPLIED;
    }
    return reply.status() == 503 || reply.status() == Reply.NOT_SENT
        ? Outcome.NOT_APPLIED
        : Outcome.UNKNOWN;
  }

  /** Returns the number of writes that a node has acknowledged so far. */
  long acknowledgedThrough(NodeProcess node) {
    return Objects.requireNonNull(acknowledged.get(node)).get();
  }

  /** Waits until each of these nodes has acknowledged twenty further writes. */
  void awaitProgress(List<NodeProcess> through) throws Exception {
    List<Long> before = through.stream().map(this::acknowledgedThrough).toList();
    for (NodeProcess node : through) {
      long goal = before.get(through.indexOf(node)) + 20;
      awaiting(node + " acknowledges writes")
          .until(
              () -> acknowledgedThrough(node) >= goal || writers.stream().anyMatch(Future::isDone));
    }
    for (Future<?> writer : writers) {
      if (writer.isDone()) {
        writer.get(); // A writer ends only by a failure, which this throws.
      }
    }
  }

  /** Ends the load, and checks each account against the answers that its payer has got. */
  void stopAndCheckAnswers() throws Exception {
    awaitProgress(cluster.nodes());
    threads.shutdown();
    awaiting("the end of the load").until(threads::isTerminated);
    for (NodeProcess node : cluster.nodes()) {
      payers.parallelStream()
          .forEach(
              payer ->
                  assertThat(cluster.balance(node, payer.account()))
                      .as("the balance of %s at %s", payer, node)
                      .isIn(payer.possibleBalances()));
    }
  }

  /** Repeats every request with its id, and checks that each has then been applied exactly once. */
  void repeatAndCheckMoney() {
    payers.parallelStream()
        .forEach(
            payer -> {
              repeat(depositOf(payer.account()), "balance 10");
              repeat(transferOf(payer.account()), "balance 7");
              assertThat(cluster.balance(cluster.nodes().get(1), payer.account()))
                  .as("the balance of %s", payer)
                  .isEqualTo(7);
            });
    long expected = 1 + 3L * payers.size();
    NodeProcess first = cluster.nodes().get(0);
    awaiting("all payments arrive").until(() -> cluster.balance(first, "shop"), b -> b >= expected);
    assertThat(cluster.nodes())
        .extracting(node -> cluster.balance(node, "shop"))
        .containsOnly(expected);
  }

  private void repeat(String path, String expected) {
    Reply reply =
        awaiting("an answer to " + path)
            .pollInSameThread()
            .until(
                () -> post(cluster.nodes().get(0), path),
                each -> each.status() > 0 && each.status() < 503);
    assertThat(reply.body().strip()).as(path).isEqualTo(expected);
  }

  private Reply post(NodeProcess node, String path) {
    return cluster.client.post(node, path, "", Map.of("Idempotency-Key", path));
  }

  private static String depositOf(String account) {
    return "/" + account + "/deposit/10";
  }

  private static String transferOf(String account) {
    return "/" + account + "/transfer/shop/3";
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
