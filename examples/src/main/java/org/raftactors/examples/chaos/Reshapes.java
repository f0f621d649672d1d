package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.Reply;

/**
 * Splits, merges and moves partitions and changes their leaders, as an operator does, while other
 * faults strike. Each kind has a thread of its own, so they get in each other's way. A change that
 * is refused, given up or not answered is not counted.
 */
final class Reshapes implements AutoCloseable {

  private enum Change {
    SPLIT,
    MERGE,
    MOVE,
    DRAIN
  }

  private static final int FEWEST = 2;
  private static final int MOST = 6;
  private static final int PAUSE_MILLIS = 4_000;
  private static final int RETRY_MILLIS = 1_000;

  /** Numbers of the faults in the schedule, and of changes of members, are below. */
  private static final int FIRST_FAULT = 2_000_000;

  private final ChaosCluster cluster;
  private final Ranges ranges;
  private final Clock clock;
  private final Waiting waiting;
  private final Findings findings;
  private final NodeClient client = new NodeClient();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<Strike> done = new ConcurrentLinkedQueue<>();
  private final Map<Change, Integer> counts = new ConcurrentHashMap<>();

  Reshapes(ChaosCluster cluster, Ranges ranges, Clock clock, Waiting waiting, Findings findings) {
    this.cluster = cluster;
    this.ranges = ranges;
    this.clock = clock;
    this.waiting = waiting;
    this.findings = findings;
  }

  void start(long seed) {
    Random seeds = new Random(seed);
    for (Change change : Change.values()) {
      Random random = new Random(seeds.nextLong());
      threads.execute(() -> run(change, random));
    }
  }

  private void run(Change change, Random random) {
    try {
      while (!threads.isShutdown() || isMissing(change)) {
        long until =
            clock.nowMillis()
                + random.nextInt(attempt(change, random) ? PAUSE_MILLIS : RETRY_MILLIS);
        waiting.until(
            "the next change",
            () -> clock.nowMillis() >= until || (threads.isShutdown() && !isMissing(change)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      findings.doubt("reshaping failed: " + e);
    }
  }

  /** No run ends without a split and a merge. A move needs a spare node, which may be lost. */
  private boolean isMissing(Change change) {
    return (change == Change.SPLIT || change == Change.MERGE) && !counts.containsKey(change);
  }

  private boolean attempt(Change change, Random random) throws InterruptedException {
    ChaosNode node = any(cluster.expected(), random);
    List<Ranges.Partition> map = cluster.map(node);
    ranges.saw(map);
    Optional<String> request = map.isEmpty() ? Optional.empty() : draw(change, map, random);
    if (request.isEmpty()) {
      return false;
    }
    long began = clock.now();
    boolean isDone =
        post(node, request.get() + (change == Change.DRAIN ? "" : "&wait=true")) == 200;
    if (change == Change.DRAIN) {
      waiting.pass(RETRY_MILLIS);
      waiting.until(
          "the end of a drain",
          () ->
              List.of(200, 404, 409)
                  .contains(post(any(cluster.expected(), random), "un" + request.get())));
    }
    if (isDone) {
      counts.merge(change, 1, Integer::sum);
      Fault fault =
          new Fault(
              FIRST_FAULT + done.size(),
              Fault.Kind.RESHAPE,
              TimeUnit.NANOSECONDS.toMillis(began),
              TimeUnit.NANOSECONDS.toMillis(clock.now() - began),
              List.of(),
              List.of(),
              Link.Mode.PASS,
              0);
      done.add(new Strike(fault, began, clock.now(), Strike.Effect.full(request.get())));
      ranges.saw(cluster.map(node));
    }
    return isDone;
  }

  private Optional<String> draw(Change change, List<Ranges.Partition> map, Random random) {
    int place = random.nextInt(map.size());
    Ranges.Partition partition = map.get(place);
    String holder = any(partition.nodes(), random);
    return switch (change) {
      case SPLIT ->
          map.size() < MOST
              ? Optional.of("split?partition=" + byShare(map, random).id())
              : Optional.empty();
      case MERGE ->
          map.size() > FEWEST
              ? Optional.of(
                  "merge?partition=%d&with=%d"
                      .formatted(partition.id(), map.get(Math.abs(place - 1)).id()))
              : Optional.empty();
      case MOVE ->
          cluster.expected().stream()
              .map(ChaosNode::toString)
              .filter(id -> !partition.nodes().contains(id))
              .findFirst()
              .map(to -> "move?partition=%d&from=%s&to=%s".formatted(partition.id(), holder, to));
      case DRAIN -> Optional.of("drain?node=" + holder);
    };
  }

  /** Draws a partition by its share of the keys, so that no run dwells on ranges without any. */
  private static Ranges.Partition byShare(List<Ranges.Partition> map, Random random) {
    long position = random.nextLong();
    return map.stream().filter(each -> each.contains(position)).findFirst().orElse(map.get(0));
  }

  private static <T> T any(List<T> among, Random random) {
    return among.get(random.nextInt(among.size()));
  }

  private int post(ChaosNode node, String request) {
    Reply reply = client.post(node.process(), "/cluster/" + request);
    if (reply.status() == 400 || reply.status() == 500) {
      findings.violation(node + " answered " + request + " with " + reply);
    }
    return reply.status();
  }

  /** Lets no more changes begin. */
  void stop() {
    threads.shutdown();
  }

  /** Waits until all sound nodes show the same map, without an open plan. */
  void awaitEnd() throws InterruptedException {
    if (!waiting.until("a split and a merge", threads::isTerminated)) {
      findings.violation("after the last fault, no split or no merge succeeds: " + counts);
      threads.shutdownNow();
    }
    if (!waiting.until("all plans to end", () -> isAtRest(maps()))) {
      findings.violation("after the last fault, plans do not end or maps differ: " + maps());
    }
  }

  private Set<List<Ranges.Partition>> maps() {
    Set<List<Ranges.Partition>> maps =
        cluster.expected().stream()
            .filter(node -> !node.isDamaged())
            .map(cluster::map)
            .collect(Collectors.toSet());
    maps.forEach(ranges::saw);
    return maps;
  }

  private static boolean isAtRest(Set<List<Ranges.Partition>> maps) {
    return maps.size() == 1
        && !maps.contains(List.of())
        && maps.iterator().next().stream().allMatch(each -> each.plan().isEmpty());
  }

  List<Strike> done() {
    return List.copyOf(done);
  }

  /** Adds the number of changes of each kind to the last line. */
  void count(ObjectNode figures) {
    for (Change change : Change.values()) {
      figures.put(change.name().toLowerCase(Locale.ROOT) + "s", counts.getOrDefault(change, 0));
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
