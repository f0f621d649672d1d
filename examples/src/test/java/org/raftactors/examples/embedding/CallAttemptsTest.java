package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.GroupTestKit;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.calls.attempts.KindStatus;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** The attempts of a group, with real threads and a real database. */
@SuppressWarnings("NullAway.Init") // Set before each test.
@Tag("long")
class CallAttemptsTest {

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int CALLS_OF_A_COMMAND = 100;

  /** Makes so many charges and mails, or else is the outcome of one. */
  record Order(int charges, int mails) {}

  record Charge(String key) {}

  record Mail(String key) {}

  private static final class Shop implements DiskMachine<Order, String, Long> {
    @Override
    public Long apply(ApplyContext context, Order order, DiskState state) {
      String key = context.sender().orElse("customer" + context.index());
      for (int i = 0; i < order.charges() + order.mails(); i++) {
        state.of(key).call(i < order.charges() ? new Charge(key) : new Mail(key));
      }
      if (context.sender().isPresent() && state.owns("shop")) {
        state.of("shop").put("outcomes", Long.class, query("shop", state) + 1);
      }
      return 0L;
    }

    @Override
    public Long query(String key, DiskState state) {
      return state.of(key).get("outcomes", Long.class).orElse(0L);
    }
  }

  private final AtomicInteger orders = new AtomicInteger();
  private volatile Calls.Handler<Charge, Order> provider = CallAttemptsTest::refuse;
  private ActorSystem system;
  private RaftGroup<Order, String, Long> group;

  @BeforeEach
  void start(@TempDir Path directory) {
    system =
        ActorSystem.create(
            "shop",
            ConfigFactory.parseMap(
                    Map.of("raft-actors.persistence.rocksdb.store.directory", directory.toString()))
                .withFallback(ConfigFactory.load()));
    Calls<Order> calls =
        Calls.of(Order.class)
            .on("charge", Charge.class, (call, it) -> provider.handle(call, it))
            .limit(16, PATIENCE)
            .on("mail", Mail.class, (call, it) -> new Order(0, 0));
    var factory = StateStore.get(Adapter.toTyped(system)).recording(new Shop(), calls);
    var application = RaftApplication.of(Codecs.of(Order.class, String.class, Long.class), factory);
    group = RaftGroup.of(Adapter.toTyped(system), "shop", 3, application);
    spawn();
  }

  @AfterEach
  void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void backlog_holdsUpNoOtherKindAndDrainsThroughTwelvePlaces() {
    int backlog = 50 * CALLS_OF_A_COMMAND;
    for (int made = 0; made < backlog; made += CALLS_OF_A_COMMAND) {
      order(new Order(CALLS_OF_A_COMMAND, 0));
    }
    restart();
    until(() -> charges().waiting().stream().anyMatch(it -> it.count() == backlog));
    order(new Order(0, 1));
    until(() -> outcomes() == 1);

    CountDownLatch places = new CountDownLatch(12);
    Set<String> charged = ConcurrentHashMap.newKeySet();
    provider =
        (call, it) -> {
          places.countDown();
          places.await();
          charged.add(call.id());
          return new Order(0, 0);
        };

    until(() -> outcomes() >= backlog + 1);
    assertThat(charged).hasSize(backlog);
    assertThat(outcomes()).isEqualTo(backlog + 1);
  }

  @Test
  void call_isRepeatedWithItsId_ifItsLeaderHasStopped() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    List<String> ids = new CopyOnWriteArrayList<>();
    provider =
        (call, it) -> {
          ids.add(call.id());
          begun.countDown();
          stopped.await();
          return new Order(0, 0);
        };
    order(new Order(1, 0));
    begun.await();

    restart();
    stopped.countDown();

    until(() -> outcomes() == 1);
    assertThat(ids).hasSizeGreaterThan(1).containsOnly(ids.get(0));
  }

  private static Order refuse(Calls.Attempt call, Charge charge) throws IOException {
    throw new IOException("no answer to " + call + " for " + charge);
  }

  private void spawn() {
    for (int number = 1; number <= 3; number++) {
      Adapter.spawnAnonymous(system, group.replica(number));
    }
  }

  private void restart() {
    var faults = GroupTestKit.of(Adapter.toTyped(system), "shop", 3);
    for (int number = 1; number <= 3; number++) {
      faults.stop(number);
    }
    spawn();
  }

  private void order(Order order) {
    RequestId id = RequestId.forCommand("order" + orders.incrementAndGet());
    until(
        () ->
            group.client().proposeOnce(order, id).toCompletableFuture().get()
                instanceof ProposalResult.Committed);
  }

  private long outcomes() {
    var answer = group.client().read("shop", ReadLevel.LINEARIZABLE).toCompletableFuture().join();
    return answer instanceof ReadResult.Answered ? answer.resultOrThrow() : outcomes();
  }

  private KindStatus charges() {
    return Attempts.get(Adapter.toTyped(system)).status().get(0);
  }

  private static void until(Callable<Boolean> condition) {
    await().pollDelay(Duration.ZERO).atMost(PATIENCE).until(condition);
  }
}
