package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.raftactors.examples.chaos.Choices.Choice;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.Reply;

/**
 * Splits, merges and moves partitions and changes their leaders, as an operator does, while other
 * faults strike. Each kind has a thread of its own, so they get in each other's way. A change that
 * is refused, given up or not answered is not counted.
 *
 * <p>Under light load the changes are drawn blindly, which tries the refusals. Under full load they
 * are drawn from the {@link Choices}, and further threads go on while a plan waits.
 */
final class Reshapes implements AutoCloseable {

  /** Kinds, with their share of the few changes that the map takes a second under full load. */
  private enum Change {
    SPLIT(3, 20),
    MERGE(3, 20),
    MOVE(2, 12),
    DRAIN(1, 4);

    private final int threads;
    private final int mostPerMinute;

    Change(int threads, int mostPerMinute) {
      this.threads = threads;
      this.mostPerMinute = mostPerMinute;
    }
  }

  private static final String DRAIN = "drain?node=";
  private static final int FEWEST = 2;
  private static final int MOST = 6;
  private static final int PAUSE_MILLIS = 4_000;
  private static final int RETRY_MILLIS = 1_000;

  /** Numbers of the faults in the schedule, and of changes of members, are below. */
  private static final int FIRST_FAULT = 2_000_000;

  private final boolean looksFirst;
  private final LeaderWatch watch;
  private final Transfers transfers;
  private final ChaosCluster cluster;
  private final Ranges ranges;
  private final Clock clock;
  private final Waiting waiting;
  private final Findings findings;
  private final NodeClient client = new NodeClient();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<Strike> done = new ConcurrentLinkedQueue<>();
  private final Map<Change, Integer> counts = new ConcurrentHashMap<>();

  /** End of the last request for each partition. An older map would lead to a repeated request. */
  private final Map<Integer, Long> askedUntil = new ConcurrentHashMap<>();

  Reshapes(
      ChaosOptions options,
      ChaosCluster cluster,
      Ranges ranges,
      LeaderWatch watch,
      Clock clock,
      Findings findings) {
    this.looksFirst = options.fullLoad();
    this.watch = watch;
    this.cluster = cluster;
    this.ranges = ranges;
    this.clock = clock;
    this.waiting = new Waiting(options.patienceSeconds());
    this.findings = findings;
    this.transfers =
        new Transfers(cluster, watch, new Calls(cluster, clock, waiting, findings), waiting);
  }

  /** Balancing would follow each move and each split, and so keep the partitions busy. */
  void stopBalancing() {
    if (post(cluster.expected().get(0), "balance?enabled=false") != 200) {
      System.err.println("chaos: balancing of replicas may still be on");
    }
  }

  void start(long seed) {
    Random seeds = new Random(seed);
    for (Change change : Change.values()) {
      for (int i = looksFirst ? change.threads : 1; i > 0; i--) {
        Random random = new Random(seeds.nextLong());
        launch(() -> run(change, random));
      }
    }
    if (looksFirst) {
      launch(() -> transfers.run(new Random(~seed), threads::isShutdown));
    }
  }

  private interface Task {
    void run() throws InterruptedException;
  }

  private void launch(Task task) {
    threads.execute(
        () -> {
          try {
            task.run();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } catch (RuntimeException e) {
            findings.doubt("reshaping failed: " + e);
          }
        });
  }

  private void run(Change change, Random random) throws InterruptedException {
    while (!threads.isShutdown() || isMissing(change)) {
      long began = clock.nowMillis();
      boolean isDone = !isAhead(change) && attempt(change, random);
      long until = began + random.nextInt(isDone ? PAUSE_MILLIS : RETRY_MILLIS);
      waiting.until(
          "the next change",
          () -> clock.nowMillis() >= until || (threads.isShutdown() && !isMissing(change)));
    }
  }

  private boolean isAhead(Change change) {
    return looksFirst
        && counts.getOrDefault(change, 0) * 60_000L > change.mostPerMinute * clock.nowMillis();
  }

  /** No run ends without a split and a merge. A move needs a spare node, which may be lost. */
  private boolean isMissing(Change change) {
    return (change == Change.SPLIT || change == Change.MERGE) && !counts.containsKey(change);
  }

  private boolean attempt(Change change, Random random) throws InterruptedException {
    long lookedAt = clock.now();
    ChaosNode node = anyNode(random);
    List<Ranges.Partition> map = cluster.map(node);
    Map<String, LeaderWatch.Sight> sights = sights();
    ranges.saw(map);
    if (map.isEmpty()) {
      return false;
    }
    Optional<Choice> choice =
        looksFirst
            ? choose(change, map, lookedAt, sights, random)
            : draw(change, map, random).map(request -> new Choice(request, Set.of()));
    if (choice.isEmpty()) {
      return false;
    }
    String request = choice.get().request();
    long began = clock.now();
    boolean isDone = post(node, request + (change == Change.DRAIN ? "" : "&wait=true")) == 200;
    choice.get().partitions().forEach(id -> askedUntil.put(id, clock.now()));
    if (change == Change.DRAIN) {
      waiting.pass(RETRY_MILLIS);
      waiting.until(
          "the end of a drain",
          () -> List.of(200, 404, 409).contains(post(anyNode(random), "un" + request)));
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
      done.add(new Strike(fault, began, clock.now(), Strike.Effect.full(request)));
      ranges.saw(cluster.map(node));
    }
    return isDone;
  }

  /** The last answers of the nodes that are in the cluster. */
  private Map<String, LeaderWatch.Sight> sights() {
    Map<String, LeaderWatch.Sight> sights = new TreeMap<>(watch.sights());
    sights.keySet().retainAll(cluster.expected().stream().map(ChaosNode::toString).toList());
    return sights;
  }

  private ChaosNode anyNode(Random random) {
    Map<String, LeaderWatch.Sight> sights = sights();
    List<ChaosNode> all = cluster.expected();
    List<ChaosNode> answering =
        all.stream().filter(node -> sights.containsKey(node.toString())).toList();
    return any(looksFirst && !answering.isEmpty() ? answering : all, random);
  }

  private synchronized Optional<Choice> choose(
      Change change,
      List<Ranges.Partition> map,
      long lookedAt,
      Map<String, LeaderWatch.Sight> sights,
      Random random) {
    Map<String, Set<Integer>> running = new TreeMap<>();
    sights.forEach((node, sight) -> running.put(node, sight.running()));
    Set<Integer> asked = new HashSet<>(askedUntil.keySet());
    asked.removeIf(id -> askedUntil.getOrDefault(id, 0L) < lookedAt);
    Choices choices = new Choices(map, running, asked);
    List<Choice> all =
        switch (change) {
          case SPLIT -> choices.splits();
          case MERGE -> choices.merges();
          case MOVE -> choices.moves();
          case DRAIN ->
              sights.entrySet().stream()
                  .filter(each -> !each.getValue().led().isEmpty())
                  .map(each -> new Choice(DRAIN + each.getKey(), Set.of()))
                  .toList();
        };
    Optional<Choice> choice = all.isEmpty() ? Optional.empty() : Optional.of(any(all, random));
    choice.ifPresent(
        chosen -> chosen.partitions().forEach(id -> askedUntil.put(id, Long.MAX_VALUE)));
    return choice;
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
                  "merge?partition=%s&with=%s"
                      .formatted(partition.id(), map.get(Math.abs(place - 1)).id()))
              : Optional.empty();
      case MOVE ->
          cluster.expected().stream()
              .map(ChaosNode::toString)
              .filter(id -> !partition.nodes().contains(id))
              .findFirst()
              .map(to -> "move?partition=%s&from=%s&to=%s".formatted(partition.id(), holder, to));
      case DRAIN -> Optional.of(DRAIN + holder);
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
    long began = clock.nowMillis();
    Reply reply = client.post(node.process(), "/cluster/" + request);
    if (looksFirst) {
      System.err.printf(
          "chaos: at %s ms, %s answers %s after %s ms with %s %s%n",
          clock.nowMillis(),
          node,
          request,
          clock.nowMillis() - began,
          reply.status(),
          reply.status() == 200 ? "" : reply.body().strip());
    }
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
    if (looksFirst) {
      // The maps also show those whose answers were lost with a node.
      figures.put("splits", ranges.splits()).put("merges", ranges.merges());
    }
    figures.put("transfers", transfers.done());
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
