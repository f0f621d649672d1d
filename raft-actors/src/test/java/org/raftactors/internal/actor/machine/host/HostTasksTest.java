package org.raftactors.internal.actor.machine.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

class HostTasksTest {

  private final List<String> seen = new CopyOnWriteArrayList<>();

  /** Queries wait in this way while a snapshot is installed. */
  @Test
  void messages_shareNoMdc_whenTheyHaveWaitedForAPause() {
    ActorTestKit kit = ActorTestKit.create();
    try {
      kit.spawn(Behaviors.setup(this::pausedHost));

      Awaitility.await().atMost(Duration.ofMinutes(3)).until(() -> seen.size() == 2);

      assertThat(seen).containsOnly("null");
    } finally {
      kit.system().terminate();
    }
  }

  /** A new leader waits in this way before it repeats the calls of its predecessor. */
  @Test
  void testClock_waitsForEachDueStep() {
    ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    try {
      var started = new CompletableFuture<Void>();
      kit.spawn(Behaviors.<HostMessage>setup(actor -> hourlyHost(actor, started)));
      started.join();

      ManualTime.get(kit.system()).timePasses(Duration.ofHours(100).plusMinutes(30));

      assertThat(seen).hasSize(100);
    } finally {
      kit.system().terminate();
    }
  }

  private Behavior<HostMessage> hourlyHost(
      ActorContext<HostMessage> actor, CompletableFuture<Void> started) {
    HostTasks tasks = new HostTasks(actor, "p1", message -> {});
    return tasks.behavior(
        () -> {
          noteEachHour(tasks);
          started.complete(null);
        },
        () -> {});
  }

  private void noteEachHour(HostTasks tasks) {
    tasks.exactlyAfter(
        Duration.ofHours(1),
        () -> {
          seen.add("hour");
          noteEachHour(tasks);
        });
  }

  private Behavior<HostMessage> pausedHost(ActorContext<HostMessage> actor) {
    Consumer<HostMessage> handler =
        message -> {
          seen.add(String.valueOf(MDC.get("customer")));
          MDC.put("customer", "alice");
        };
    HostTasks tasks = new HostTasks(actor, "p1", handler);
    return tasks.behavior(
        () -> {
          actor.getSelf().tell(new HostMessage.Saved(1));
          actor.getSelf().tell(new HostMessage.Saved(2));
          tasks.pauseFor(CompletableFuture.completedStage("done"), any -> {});
        },
        () -> {});
  }
}
