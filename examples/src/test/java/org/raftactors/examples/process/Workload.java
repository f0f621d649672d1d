package org.raftactors.examples.process;

import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Writes through all nodes at once, some threads for each, until it is stopped. */
final class Workload implements AutoCloseable {

  /** Between two writes of a thread; bounds how much there is to check afterwards. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  /** Time at full rate after progress was awaited: tests strike right then. */
  private static final Duration BURST = Duration.ofSeconds(2);

  /** Turns of a thread for one write outside of a burst. */
  private static final int TURNS_AT_REST = 8;

  private volatile boolean rests;
  private volatile long burstAt = System.nanoTime();
  private final Duration pause;
  private final AtomicLong next = new AtomicLong();
  private final ConcurrentLinkedQueue<Attempt> attempts = new ConcurrentLinkedQueue<>();
  private final Map<NodeProcess, AtomicLong> successes = new ConcurrentHashMap<>();
  private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(0);
  private final List<Future<?>> writers = new ArrayList<>();

  /** Writes less while the test waits for something else, such as a node that starts. */
  Workload(List<NodeProcess> nodes) {
    this(nodes, 1);
    rests = true;
  }

  Workload(List<NodeProcess> nodes, int writersOfEach) {
    this(nodes, writersOfEach, PAUSE);
  }

  Workload(List<NodeProcess> nodes, int writersOfEach, Duration pause) {
    this.pause = pause;
    nodes.forEach(node -> writeThrough(node, writersOfEach));
  }

  /** Begins to write through a further node. */
  void writeThrough(NodeProcess node, int writersOfIt) {
    NodeClient client = new NodeClient();
    successes.put(node, new AtomicLong());
    threads.setCorePoolSize(threads.getCorePoolSize() + writersOfIt);
    for (int writer = 0; writer < writersOfIt; writer++) {
      AtomicLong turns = new AtomicLong();
      writers.add(
          threads.scheduleWithFixedDelay(
              () -> write(client, node, turns.getAndIncrement()),
              0,
              pause.toMillis(),
              TimeUnit.MILLISECONDS));
    }
  }

  private void write(NodeClient client, NodeProcess node, long turn) {
    if (rests && System.nanoTime() - burstAt > BURST.toNanos() && turn % TURNS_AT_REST != 0) {
      return;
    }
    long number = next.incrementAndGet();
    String key = "key-" + number;
    String value = "value-" + number;
    Attempt attempt = Attempt.of(key, value, client.put(node, key, value));
    attempts.add(attempt);
    if (attempt.outcome() == Attempt.Outcome.ACKNOWLEDGED) {
      through(node).incrementAndGet();
    }
  }

  private AtomicLong through(NodeProcess node) {
    return Objects.requireNonNull(successes.get(node), node::id);
  }

  /** Waits until each of the given nodes has acknowledged so many writes from now on. */
  void awaitProgress(List<NodeProcess> through, long writes) {
    for (NodeProcess node : through) {
      long goal = acknowledgedThrough(node) + writes;
      awaiting(node + " acknowledges " + writes + " writes")
          .until(
              () -> {
                checkWriters();
                burstAt = System.nanoTime();
                return acknowledgedThrough(node) >= goal;
              });
    }
  }

  /** Number of writes that a node has acknowledged so far. */
  long acknowledgedThrough(NodeProcess node) {
    return through(node).get();
  }

  private void checkWriters() {
    for (Future<?> writer : writers) {
      if (writer.isDone()) {
        throw new IllegalStateException("a writer has failed: " + writer);
      }
    }
  }

  /** Stops writing and returns everything that was tried. */
  List<Attempt> stop() throws InterruptedException {
    checkWriters();
    threads.shutdown();
    if (!threads.awaitTermination(60, TimeUnit.SECONDS)) {
      throw new IllegalStateException("a write got no answer within 60 s");
    }
    return List.copyOf(attempts);
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
