package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes numbered payments through random {@code PurseNode}s, and retries earlier payments. Each
 * answer must be the payment's number, which shows that no payment was lost or doubled.
 */
final class PurseLoad implements AutoCloseable {

  private final NodeClient client = new NodeClient();
  private final Random random = new Random(1);
  private final AtomicInteger paid = new AtomicInteger();
  private final Queue<String> wrongAnswers = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final List<NodeProcess> members;

  PurseLoad(List<NodeProcess> members) {
    this.members = members;
    var unused = thread.scheduleWithFixedDelay(this::payNext, 0, 50, TimeUnit.MILLISECONDS);
  }

  private void payNext() {
    if (pay(paid.get() + 1)) {
      pay(1 + random.nextInt(paid.incrementAndGet()));
    }
  }

  private boolean pay(int number) {
    NodeProcess member = members.get(random.nextInt(members.size()));
    Reply reply = client.post(member, "/pay/" + number);
    if (reply.status() == 200 && !reply.body().equals(String.valueOf(number))) {
      wrongAnswers.add("payment %d got %s through %s".formatted(number, reply.body(), member));
    }
    return reply.status() == 200;
  }

  void awaitProgress() {
    int goal = paid.get() + 10;
    awaiting("further payments").until(() -> paid.get() >= goal);
    assertThat(wrongAnswers).isEmpty();
  }

  /** Ends the load, decides the payment that may be in doubt, and returns its number. */
  int stop() {
    thread.shutdown();
    awaiting("the end of the load").until(thread::isTerminated);
    int last = paid.get() + 1;
    awaiting("the last payment").until(() -> pay(last));
    assertThat(wrongAnswers).isEmpty();
    return last;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
