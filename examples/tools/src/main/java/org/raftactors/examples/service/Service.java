package org.raftactors.examples.service;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.raftactors.examples.process.NodeProcess;
import org.raftactors.examples.service.Request.Action;

/**
 * The processes of a system that keeps numbered accounts, and serves HTTP. One thread at a time
 * starts and stops them, and a shutdown hook may close them at any time.
 */
public abstract class Service implements AutoCloseable {

  public static final int PATIENCE_SECONDS = 300;

  /** Pekko's members need a few rounds of gossip to agree that all are reachable. */
  private static final int SETTLING_SECONDS = 2;

  private static final int OPENING_CENTS = 1_000_000;

  final List<Node> nodes = new ArrayList<>();

  private final String name;
  private final int accounts;
  private final List<NodeProcess> launched = new ArrayList<>();
  private boolean isClosed;

  Service(String name, int accounts) {
    this.name = name;
    this.accounts = accounts;
  }

  /** Returns the HTTP request for an attempt whose caller waits for so long. */
  abstract String text(Request request, long timeoutMillis);

  /** Learns the last answer to a request that was decided or may have been applied. */
  abstract void record(Request request, Answer last);

  /** Returns the number in the answer to the read of a tally. */
  abstract long tally(Answer answer) throws IOException;

  abstract int partitionOf(int account);

  abstract boolean isReady(Node node);

  public String name() {
    return name;
  }

  public List<Node> nodes() {
    return List.copyOf(nodes);
  }

  int accounts() {
    return accounts;
  }

  /** Starts the nodes that do not run, and waits until they are ready. */
  public void start() throws Exception {
    List<Node> absent = nodes.stream().filter(node -> !node.process().isAlive()).toList();
    for (Node node : absent) {
      launch(node, false);
    }
    for (Node node : absent) {
      awaitReady(node);
    }
  }

  /** Starts a node that takes no processor time from the others until it is ready. */
  public void startWithSpareTime(Node node) throws Exception {
    launch(node, true);
    awaitReady(node);
    Priorities.normalize(node.process().pid());
  }

  private void awaitReady(Node node) throws Exception {
    await(
        node + " to be ready",
        () -> {
          requireAllAlive();
          return isReady(node);
        });
  }

  public void openAccounts() throws Exception {
    forEach(accounts, Action.DEPOSIT, OPENING_CENTS);
  }

  /** Returns the number of applied additions to the tallies. */
  public long tallies() throws IOException {
    long sum = 0;
    for (Answer answer : forEach(Request.TALLIES, Action.READ_TALLY, 0).values()) {
      sum += tally(answer);
    }
    return sum;
  }

  Map<Request, Answer> forEach(int count, Action action, int cents) throws IOException {
    return ServiceLoad.decide(
        this, IntStream.range(0, count).mapToObj(i -> Request.of(action, i, cents)).toList());
  }

  public void requireAllAlive() throws IOException {
    for (Node node : nodes) {
      requireAlive(node);
    }
  }

  void requireAlive(Node node) throws IOException {
    if (!node.process().isAlive()) {
      throw new IllegalStateException(
          node + " of " + name + " has ended: " + node.process().outputTail(5));
    }
  }

  synchronized void launch(Node node, boolean isIdle) throws IOException {
    if (isClosed) {
      throw new IllegalStateException(name + " is being closed");
    }
    node.launch(isIdle);
    launched.add(node.process());
  }

  /** Stops all nodes at the same moment with SIGSTOP, so that they use no processor. */
  public void freeze() {
    signalAll("-STOP");
  }

  /**
   * Lets the nodes run again. They take the pause for a fault, so this waits for their recovery.
   */
  public void thaw() throws IOException, InterruptedException {
    signalAll("-CONT");
    tallies();
    TimeUnit.SECONDS.sleep(SETTLING_SECONDS);
  }

  private void signalAll(String signal) {
    List<String> command = new ArrayList<>(List.of("kill", signal));
    nodes.forEach(node -> command.add(Long.toString(node.process().pid())));
    Commands.run(command);
  }

  void await(String what, Callable<Boolean> condition) throws Exception {
    if (!holdsWithin(PATIENCE_SECONDS, condition)) {
      throw new IllegalStateException(
          name + " waited " + PATIENCE_SECONDS + " s in vain for " + what);
    }
  }

  static boolean holdsWithin(int seconds, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (!condition.call()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
    return true;
  }

  /** Kills all processes, and lets none start again. */
  @Override
  public synchronized void close() {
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
