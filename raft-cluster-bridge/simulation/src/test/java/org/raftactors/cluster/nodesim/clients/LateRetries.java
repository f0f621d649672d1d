package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.money.Booking;
import org.raftactors.cluster.nodesim.money.Order;
import org.raftactors.cluster.nodesim.money.RequestIds;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Retries recorded orders of any age, including those of the cluster before a restore. */
final class LateRetries {

  private static final int LAST_RETRIES = 20;

  private final Calls calls;
  private final RequestIds ids;
  private final RandomGenerator random;
  private final RandomGenerator ofEnds;
  private final Supplier<String> newId;
  private final Duration life;
  private final boolean awaitsExpiry;

  LateRetries(Map<String, Object> settings, Calls calls, Supplier<String> newId) {
    this.calls = calls;
    this.ids = calls.chronicle.money().ids();
    this.random = calls.world.random("late retries in " + calls.chronicle.cluster());
    this.ofEnds = calls.world.random("ends of ids in " + calls.chronicle.cluster());
    this.newId = newId;
    this.life = Recording.lifeOfIds(settings);
    this.awaitsExpiry = Recording.idsExpire(settings) && random.nextInt(4) == 0;
  }

  void sent(Order order) {
    ids.sent(order, life);
  }

  /** Lets the caller of a new order choose its end, in a third of the cases. */
  void endSometimes(Order order, Caller at) {
    if (ofEnds.nextInt(3) == 0) {
      long millis = ProcessEnvironment.of(at.system()).currentTimeMillis();
      ids.endsAt(order, Instant.ofEpochMilli(millis + ofEnds.nextLong(life.toMillis() * 5 / 4)));
    }
  }

  RequestId idOf(Order order) {
    RequestId id = Payments.idOf(order);
    return ids.endOf(order).map(id::until).orElse(id);
  }

  void sendSometimes(Caller at) {
    if (random.nextInt(6) == 0) {
      calls.watch(send(at));
    }
  }

  private CompletableFuture<?> send(@Nullable Caller at) {
    if (at == null || ids.orders().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Order first = ids.orders().get(random.nextInt(ids.orders().size()));
    String key = first.account();
    Order retry = new Order(key, Order.Kind.RETRY, newId.get(), 0, first.request());
    String command = retry.toString();
    return calls
        .call(at, command, () -> at.client(key).proposeOnce(key, command, idOf(retry)))
        .thenAccept(
            result -> {
              calls.demandKeptResult(command, result);
              if (result instanceof ProposalResult.Committed<String> committed) {
                ids.answered(retry, Booking.parse(committed.result()));
              }
            });
  }

  /** Retries some orders, and may demand that all ids go. The cluster must have healed. */
  void finish(Backups backups) {
    CompletableFuture<?> all =
        CompletableFuture.allOf(
            Stream.generate(() -> send(calls.anyNode()))
                .limit(LAST_RETRIES)
                .toArray(CompletableFuture<?>[]::new));
    calls.watch(all);
    calls.await(all::isDone, Progress.PATIENCE);
    if (awaitsExpiry) {
      demandExpiry(backups);
    }
  }

  /** A change of the leader prolongs the ids of an idle partition, so they get several lives. */
  private void demandExpiry(Backups backups) {
    for (int lives = 0; lives < 5; lives++) {
      calls.world.runFor(life.plusSeconds(15));
      if (!backups.demandOne().books().hasIds()) {
        calls.world.count("recording: all ids deleted");
        return;
      }
    }
    calls.world.fail("progress", "an idle cluster keeps the rows of expired request ids");
  }
}
