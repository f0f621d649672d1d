package org.raftactors.examples.benchmark;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.raftactors.examples.chaos.HttpConnection;
import org.raftactors.examples.process.NodeProcess;

/**
 * The processes of a system that serves HTTP on loopback. One thread starts and stops them, and a
 * shutdown hook may close them at any time.
 */
abstract class Service {

  static final String HOST = "127.0.0.1";
  static final int PATIENCE_SECONDS = 300;

  enum Action {
    DEPOSIT,
    TRANSFER,
    WITHDRAW,
    READ
  }

  record Request(Action action, int account, int cents, long id) {}

  final String name;
  final List<NodeProcess> nodes = new ArrayList<>();

  private final List<NodeProcess> launched = new ArrayList<>();
  private boolean isClosed;

  Service(String name) {
    this.name = name;
  }

  /**
   * Makes one attempt. The caller retries the request until it is decided, and never after that.
   */
  abstract HttpConnection.Answer send(HttpConnection connection, Request request);

  abstract int partitionOf(int account);

  abstract int partitionsLedBy(NodeProcess node) throws IOException;

  abstract boolean isReady(NodeProcess node);

  static NodeProcess process(Path program, String id, int port, List<String> arguments, Path home) {
    var address = InetSocketAddress.createUnresolved(HOST, port);
    return new NodeProcess(program, id, address, List.of(), arguments, home.resolve(id + ".log"));
  }

  /** Starts the nodes that do not run, and waits until they are ready. */
  void start() throws Exception {
    List<NodeProcess> absent = nodes.stream().filter(node -> !node.isAlive()).toList();
    for (NodeProcess node : absent) {
      launch(node);
    }
    for (NodeProcess node : absent) {
      await(
          node + " to be ready",
          () -> {
            requireAllAlive();
            return isReady(node);
          });
    }
  }

  void requireAllAlive() throws IOException {
    for (NodeProcess node : nodes) {
      if (!node.isAlive()) {
        throw new IllegalStateException(node + " of " + name + " has ended: " + node.outputTail(5));
      }
    }
  }

  synchronized void launch(NodeProcess process) throws IOException {
    if (isClosed) {
      throw new IllegalStateException("the benchmark is ending");
    }
    process.start();
    launched.add(process);
  }

  /** Returns the node that leads the most partitions. */
  NodeProcess leader() throws Exception {
    List<Integer> counts = new ArrayList<>();
    await(
        "a leader",
        () -> {
          counts.clear();
          for (NodeProcess node : nodes) {
            counts.add(partitionsLedBy(node));
          }
          return Collections.max(counts) > 0;
        });
    return nodes.get(counts.indexOf(Collections.max(counts)));
  }

  double cpuSeconds() throws IOException {
    double sum = 0;
    for (NodeProcess node : nodes) {
      sum += Machine.cpuSeconds(node.pid());
    }
    return sum;
  }

  void await(String what, Callable<Boolean> condition) throws Exception {
    LongPredicate inTime = Callers.during(PATIENCE_SECONDS);
    while (!condition.call()) {
      if (!inTime.test(0)) {
        throw new IllegalStateException(
            name + " waited " + PATIENCE_SECONDS + " s in vain for " + what);
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  /** Kills all processes, and lets none start again. */
  synchronized void close() {
    isClosed = true;
    for (NodeProcess process : launched) {
      try {
        process.kill();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
