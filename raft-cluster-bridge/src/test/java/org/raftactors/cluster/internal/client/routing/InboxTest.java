package org.raftactors.cluster.internal.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InboxTest {

  private final Queue<Runnable> executor = new ArrayDeque<>();
  private final Inbox inbox = new Inbox(executor::add);
  private final List<String> log = new ArrayList<>();

  private void put(String name) {
    inbox.put(task(name));
  }

  private Inbox.Task task(String name) {
    return () -> {
      log.add(name);
      return () -> log.add("after " + name);
    };
  }

  private void execute() {
    for (Runnable next = executor.poll(); next != null; next = executor.poll()) {
      next.run();
    }
  }

  @Test
  void tasks_areHandledInOrderAndTheirCallbacksBehindThem() {
    put("a");
    put("b");
    execute();
    put("c");
    execute();
    assertThat(log).containsExactly("a", "b", "after a", "after b", "c", "after c");
  }

  @Test
  void taskOfACallback_followsAllCallbacksOnTheirThread() {
    inbox.put(() -> () -> inbox.putAfterCallbacks(task("flush")));
    put("b");
    executor.remove().run();
    assertThat(log).containsExactly("b", "after b", "flush", "after flush");
    assertThat(executor).isEmpty();
  }

  @Test
  void taskOfAnotherThread_doesNotWaitForCallbacks() {
    inbox.put(
        () ->
            () -> {
              CompletableFuture.runAsync(() -> inbox.putAfterCallbacks(task("flush"))).join();
              execute();
              log.add("callback");
            });
    execute();
    assertThat(log).containsExactly("flush", "after flush", "callback");
  }

  @Test
  void failedTask_holdsNobodyBack() {
    put("a");
    inbox.put(
        () -> {
          throw new IllegalStateException("injected");
        });
    put("b");
    execute();
    put("c");
    execute();
    assertThat(log).containsExactly("a", "b", "after a", "after b", "c", "after c");
  }
}
