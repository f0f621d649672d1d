package org.raftactors.examples.chaos;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.NodeProcess;
import org.raftactors.examples.process.Reply;

/**
 * Lets nodes join and leave, and lose their disks, while other faults strike. A node without its
 * disk is replaced by one with a new id at the same place. One change follows the other, and is
 * over when no partition counts on the old node any more: so at most one of a partition's replicas
 * is lost at a time.
 */
final class Members implements AutoCloseable {

  private static final int FEWEST = 3;
  private static final int PAUSE_MILLIS = 6_000;
  private static final long POLL_MILLIS = 250;

  /** Numbers of the faults in the schedule are below. */
  private static final int FIRST_FAULT = 1_000_000;

  private final ChaosCluster cluster;
  private final Clock clock;
  private final Waiting waiting;
  private final Random random;
  private final NodeClient client = new NodeClient();
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final ConcurrentLinkedQueue<Strike> done = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<String> problems = new ConcurrentLinkedQueue<>();
  private volatile boolean over;
  private volatile String underWay = "";
  private int last;

  Members(ChaosCluster cluster, long seed, Clock clock, Waiting waiting) {
    this.cluster = cluster;
    this.clock = clock;
    this.waiting = waiting;
    this.random = new Random(seed);
    this.last = cluster.nodes().size();
  }

  void start() {
    thread.execute(this::run);
  }

  private void run() {
    try {
      while (!over) {
        waiting.pass(random.nextInt(PAUSE_MILLIS));
        if (!over) {
          change();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      problems.add("changes of members: " + e);
    }
  }

  private void change() throws IOException, InterruptedException {
    List<Integer> taken = new ArrayList<>();
    List<Integer> free = new ArrayList<>();
    for (int place = 0; place < cluster.nodes().size(); place++) {
      (cluster.nodes().get(place).isExpected() ? taken : free).add(place);
    }
    int dice = random.nextInt(3);
    boolean joins = dice == 0 && !free.isEmpty();
    boolean leaves = dice == 1 && taken.size() > FEWEST;
    List<Integer> among = joins ? free : taken;
    int place = among.get(random.nextInt(among.size()));
    long began = clock.now();
    String text = joins ? join(place) : leaves ? leave(place) : replace(place);
    long took = TimeUnit.NANOSECONDS.toMillis(clock.now() - began);
    Fault fault =
        new Fault(
            FIRST_FAULT + done.size(),
            Fault.Kind.MEMBERS,
            TimeUnit.NANOSECONDS.toMillis(began),
            took,
            List.of(place),
            List.of(),
            Link.Mode.PASS,
            0);
    done.add(new Strike(fault, began, clock.now(), Strike.Effect.full(text)));
    System.err.printf("chaos: %s, in %d ms%n", text, took);
    underWay = "";
  }

  private String join(int place) throws IOException, InterruptedException {
    NodeProcess next = cluster.joining(place, "n" + ++last, List.of());
    underWay = next + " joins";
    cluster.nodes().get(place).renew(next);
    await(() -> isReady(next));
    return next + " has joined";
  }

  private String leave(int place) throws InterruptedException {
    ChaosNode node = cluster.nodes().get(place);
    String id = node.process().id();
    underWay = id + " leaves";
    node.mayLeave();
    await(() -> isAccepted("/cluster/leave?node=" + id, node));
    await(() -> !node.isExpected());
    return id + " has left";
  }

  private String replace(int place) throws IOException, InterruptedException {
    ChaosNode node = cluster.nodes().get(place);
    String old = node.process().id();
    NodeProcess next = cluster.joining(place, "n" + ++last, List.of("--replaces", old));
    underWay = next + " replaces " + old;
    node.renew(next);
    await(() -> isReady(next) && cluster.isGone(old));
    return next + " has replaced " + old + ", which lost its disk";
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      waiting.pass(POLL_MILLIS);
    }
  }

  private boolean isReady(NodeProcess node) {
    return client.get(node, "/health/ready").status() == 200;
  }

  private boolean isAccepted(String request, ChaosNode about) {
    for (ChaosNode node : cluster.expected()) {
      if (node != about) {
        Reply reply = client.post(node.process(), request);
        if (reply.status() == 200) {
          return true;
        }
        underWay = about + " leaves; " + node + " says " + reply.status() + " " + reply.body();
      }
    }
    return false;
  }

  /** Begins no further change, and waits for the end of the last one; what it is, if in vain. */
  String awaitEnd() throws InterruptedException {
    over = true;
    thread.shutdown();
    return waiting.until("the last change of members", thread::isTerminated) ? "" : underWay;
  }

  /** Changes that are over. */
  List<Strike> done() {
    return List.copyOf(done);
  }

  List<String> problems() {
    return List.copyOf(problems);
  }

  /** The change that goes on just now, for the progress line. */
  String underWay() {
    return underWay;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
