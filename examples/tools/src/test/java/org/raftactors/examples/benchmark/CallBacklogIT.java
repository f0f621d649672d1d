package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.examples.benchmark.BacklogNode.OLD_PLACES;
import static org.raftactors.examples.benchmark.BacklogNode.WAVE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls with deadlines wait for a dead provider in one partition of three processes, whose heaps
 * have 256 MiB. {@code -Dbacklog.thousands=1000} is the full size, and {@code -Dbacklog.nodes=1}
 * needs a third of the processor time. The test prints the cost of retries, writes and other calls,
 * beside a thousand waiting calls and beside all of them. With {@code -Dbacklog.key=KEY}, one key
 * makes all these calls.
 */
@Tag("release")
@Tag("processes")
class CallBacklogIT {

  private static final int NODES = Integer.getInteger("backlog.nodes", 3);
  private static final int FEW = 1_000;
  private static final int ALL = FEW * Integer.getInteger("backlog.thousands", 20);
  private static final int REQUESTS = Math.min(4_000, ALL / 10);
  private static final int RETRIES = OLD_PLACES * Math.min(30, 5 + ALL / 20_000);
  private static final int PLACES = 16;
  private static final int HEAP_OF_LEADERSHIP_MIB = 24;
  private static final Duration CEILING = Duration.ofSeconds(180 + ALL / 1_000);

  /** With only the first compiler, early and late figures come from the same code. */
  private static final List<String> JVM =
      List.of(
          "-Dbacklog.key=" + BacklogNode.ONE_KEY,
          "-Xmx256m",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:MetaspaceSize=128m");

  private final ObjectMapper json = new ObjectMapper();
  private final Map<Integer, ServerProcess> nodes = new TreeMap<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("");

  @AfterEach
  void killAll() throws InterruptedException {
    for (ServerProcess node : nodes.values()) {
      node.kill();
    }
    nodes.clear();
  }

  @Test
  void backlog_staysCheapSurvivesItsLeadersAndDrainsThroughAllOldPlaces() throws Exception {
    NodeLauncher launcher = new NodeLauncher(directory, NODES, 1);
    startAll(launcher);
    ask(1, "bill 0 " + FEW);
    serve(leaderWith(FEW), "warm-up");
    measure(FEW, "a thousand");

    report("all", "calls made", ALL - FEW, () -> ask(1, "bill " + FEW + " " + ALL));
    measure(ALL, "all");

    if (NODES >= 3) {
      Objects.requireNonNull(nodes.remove(leaderWith(ALL))).kill();
      report("new leader", "calls found", ALL, () -> leaderWith(ALL));
      retry(leaderWith(ALL), "new leader");
    }

    killAll();
    startAll(launcher);
    report("restarted", "calls found", ALL, () -> leaderWith(ALL));
    serve(leaderWith(ALL), "warm-up");
    measure(ALL, "restarted");

    for (int node : nodes.keySet()) {
      ask(node, "return");
    }
    report("provider is back", "calls completed", ALL, () -> awaitTotal(1, "paid", ALL));
    System.err.println("CallBacklogIT: attempts after the return: " + sum("charges"));
    assertThat(List.of(total(1, "paid"), total(1, "twice"), total(1, "late")))
        .containsExactly((long) ALL, 0L, 0L);
    assertThat(sum("together"))
        .as("attempts that filled all old places together, unless an election parted them")
        .isGreaterThan(OLD_PLACES * (ALL / WAVE / 2L));
    until(() -> sum("waiting") == 0);
  }

  private void startAll(NodeLauncher launcher) throws IOException, InterruptedException {
    for (int node = 1; node <= NODES; node++) {
      nodes.put(node, launcher.start(node, JVM, BacklogNode.class));
    }
    for (ServerProcess node : nodes.values()) {
      node.await("ready", (int) CEILING.toSeconds());
    }
  }

  private void measure(int waiting, String phase) throws Exception {
    Machine.awaitIdle(this::cpuSeconds, Duration.ofSeconds(5));
    int leader = leaderWith(waiting);
    retry(leader, phase);
    serve(leader, phase);
    List<Long> heaps = new ArrayList<>();
    for (int node : nodes.keySet()) {
      heaps.add(ask(node, "heap").path("mib").asLong());
    }
    System.err.printf("CallBacklogIT: %s: live MiB %s, and n%s leads%n", phase, heaps, leader);
    assertThat(heaps)
        .allMatch(one -> heaps.stream().allMatch(two -> one - two < HEAP_OF_LEADERSHIP_MIB));
  }

  /** A failure keeps its place for a second, and a slow machine can only lower the number. */
  private void retry(int leader, String phase) throws Exception {
    long start = System.nanoTime();
    long ofLeader = ask(leader, "status").path("failed").asLong();
    long before = sum("failed");
    report(phase, "failed attempts", RETRIES, () -> until(() -> sum("failed") >= before + RETRIES));
    long failed = ask(leader, "status").path("failed").asLong() - ofLeader;
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
    assertThat(failed).isLessThanOrEqualTo(PLACES * (seconds + 1));
  }

  private void serve(int node, String phase) throws Exception {
    report(phase, "writes", REQUESTS, () -> ask(node, "write " + REQUESTS));
    long mailed = total(node, "mailed") + REQUESTS;
    report(
        phase,
        "calls of another kind",
        REQUESTS,
        () -> {
          ask(node, "mail " + REQUESTS);
          return awaitTotal(node, "mailed", mailed);
        });
  }

  private void report(String phase, String what, int count, Callable<?> work) throws Exception {
    double cpu = cpuSeconds();
    long start = System.nanoTime();
    work.call();
    double seconds = (System.nanoTime() - start) / 1e9;
    System.err.printf(
        Locale.ROOT,
        "CallBacklogIT: %s: %d %s in %.1f s, %.1f a second, %.0f us of all nodes' processor time"
            + " each%n",
        phase,
        count,
        what,
        seconds,
        count / seconds,
        1e6 * (cpuSeconds() - cpu) / count);
  }

  private int leaderWith(int waiting) {
    Callable<Optional<Integer>> leader =
        () -> {
          for (int node : nodes.keySet()) {
            if (ask(node, "status").path("waiting").asLong() == waiting) {
              return Optional.of(node);
            }
          }
          return Optional.empty();
        };
    return await("a leader has " + waiting + " calls")
        .atMost(CEILING)
        .until(leader, Optional::isPresent)
        .orElseThrow();
  }

  /** The ceiling applies to each step of progress, however large the backlog is. */
  private long awaitTotal(int node, String name, long wanted) throws Exception {
    long seen = total(node, name);
    while (seen < wanted) {
      long before = seen;
      seen = await(name).atMost(CEILING).until(() -> total(node, name), now -> now > before);
    }
    return seen;
  }

  private static boolean until(Callable<Boolean> condition) {
    return await().atMost(CEILING).pollInterval(Duration.ofSeconds(1)).until(condition, it -> it);
  }

  private long total(int node, String name) throws IOException, InterruptedException {
    return ask(node, "read " + name).path("sum").asLong();
  }

  private long sum(String figure) throws IOException, InterruptedException {
    long sum = 0;
    for (int node : nodes.keySet()) {
      sum += ask(node, "status").path(figure).asLong();
    }
    return sum;
  }

  private JsonNode ask(int node, String line) throws IOException, InterruptedException {
    ServerProcess process = Objects.requireNonNull(nodes.get(node));
    List<String> words = process.ask(line, "done", (int) CEILING.toSeconds());
    return json.readTree(String.join(" ", words.subList(1, words.size())));
  }

  private double cpuSeconds() throws IOException {
    double sum = 0;
    for (ServerProcess node : nodes.values()) {
      sum += Machine.cpuSeconds(node.pid());
    }
    return sum;
  }
}
