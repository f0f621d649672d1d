package org.raftactors.examples.embedding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.operations.archive.PointRequest;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.calls.attempts.KindStatus;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** Takes pending calls on three real nodes through splits, merges, a restore and a recovery. */
@Tag("release")
@Tag("nodes")
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
class PendingCallsTest {

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration DAY = Duration.ofDays(1);
  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> command.split(" ", 2)[0], key -> key);

  private static final String FOR_A_BUSY_MACHINE =
      """
      raft-actors.node.client { deadline = 90s, exactly-once.deadline = 90s }
      raft-actors.partition { election-timeout-min = 2s, election-timeout-max = 4s }
      """;

  /** Each key makes one call, and lists the commands that have ended it. */
  private static final class Caller implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", -1);
      String key = words[0];
      Rows rows = state.of(key);
      if (words[1].equals("call")) {
        return rows.call(key, context.timestamp().plus(Duration.parse(words[2])), key + " late");
      }
      rows.put("ends", TEXT, query(key, state) + words[1]);
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("ends", TEXT).orElse("");
    }
  }

  private final Map<String, String> idsByKey = new ConcurrentHashMap<>();
  private final Set<String> attemptedIds = ConcurrentHashMap.newKeySet();
  private final AtomicInteger running = new AtomicInteger();
  private final CountDownLatch slowAnswers = new CountDownLatch(1);
  private volatile boolean providerIsUp;
  private TestCluster cluster;
  @TempDir private Path directory;

  @AfterEach
  void close() {
    cluster.close();
  }

  private String provide(Calls.Attempt call, String key) throws IOException, InterruptedException {
    attemptedIds.add(call.id());
    if (key.startsWith("slow")) {
      running.incrementAndGet();
      slowAnswers.await();
    } else if (!providerIsUp || key.startsWith("never")) {
      throw new IOException("the provider is down");
    }
    return key + " paid";
  }

  private RaftApplication<String, String, String> application(ActorSystem<?> system) {
    var calls = Calls.of(String.class).on("pay", String.class, this::provide).limit(64, DAY);
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Caller(), calls));
  }

  private void start(String settings) {
    cluster =
        TestCluster.builderPerSystem(this::application)
            .settings(FOR_A_BUSY_MACHINE + settings)
            .timeout(PATIENCE)
            .start();
    PekkoMembers.awaitAll(cluster);
  }

  @Test
  void calls_endOnce_throughSplitsAndMerges() {
    start("");
    // The first partition has no call, so it must learn of calls from the merge.
    List<String> slow = call(keysOf(P2, "slow", 12), DAY);
    List<String> failing = call(keysOf(P2, "failing", 100), DAY);
    List<String> never = keysOf(P2, "never", 40);
    for (int i = 0; i < never.size(); i++) {
      call(never.subList(i, i + 1), Duration.ofMillis(300L * (i + 1)));
    }
    until(() -> running.get() >= slow.size());

    change(partitions -> partitions.split(P2));
    change(partitions -> partitions.merge(P1, P2));
    slowAnswers.countDown();
    awaitEnds(slow, "paid");
    NodeId leader = cluster.leaderOf(P1);
    cluster.kill(leader);
    cluster.start(leader);
    cluster.awaitReady();
    awaitEnds(never, "late");
    until(() -> waiting(KindStatus.Cause.values()) == failing.size());
    providerIsUp = true;
    change(partitions -> partitions.merge(P1, partitions.list().get(1).id()));

    awaitEnds(failing, "paid");
    until(() -> waiting(KindStatus.Cause.values()) == 0);
    awaitEnds(slow, "paid");
    awaitEnds(never, "late");
    assertThat(idsByKey.values()).containsAll(attemptedIds);
  }

  @Test
  void earlierRestorePoint_holdsItsCalls_untilTheyAreResumed() throws Exception {
    Path archive = Files.createDirectory(directory.resolve("archive"));
    start("raft-actors.log-archive { max-pause = 500ms, directory = \"%s\" }".formatted(archive));
    providerIsUp = true;
    List<String> ended = call(keys("ended", 20), DAY);
    awaitEnds(ended, "paid");
    providerIsUp = false;
    List<String> pending = new ArrayList<>(call(keys("early", 30), DAY));
    change(partitions -> partitions.split(P1));
    pending.addAll(call(keys("slow", 10), DAY));
    change(partitions -> partitions.merge(partitions.list().get(1).id(), P2));
    pending.addAll(call(keys("failing", 30), DAY));
    List<String> never = call(keys("never", 10), Duration.ofSeconds(20));
    makePoint();
    Instant time = Instant.now();
    List<String> lost = call(keys("lost", 10), DAY);
    providerIsUp = true;
    slowAnswers.countDown();
    awaitEnds(pending, "paid");
    makePoint();
    cluster.nodes().forEach(cluster::wipe);
    attemptedIds.clear();

    Path backup = directory.resolve("backup");
    admin("log-archive check --from " + archive);
    admin("log-archive restore --from %s --at %s --out %s".formatted(archive, time, backup));
    for (NodeId node : cluster.nodes()) {
      Restore.restore(backup, cluster.directory(node));
    }
    cluster.nodes().forEach(cluster::start);
    cluster.awaitReady();

    awaitEnds(never, "late");
    assertHeldUntilResumed(pending);
    awaitEnds(ended, "paid");
    awaitEnds(lost, "");
  }

  @Test
  void recoveredCluster_holdsItsCalls_untilTheyAreResumed() throws InterruptedException {
    start("");
    List<String> pending = new ArrayList<>(call(keys("slow", 10), DAY));
    change(partitions -> partitions.split(P1));
    cluster.stop(cluster.nodes().get(2)); // From now on, each commit needs the survivor.
    pending.addAll(call(keys("failing", 50), DAY));
    List<String> never = call(keys("never", 10), Duration.ofSeconds(10));
    NodeId survivor = cluster.nodes().get(0);
    cluster.kill(survivor);
    cluster.start(cluster.nodes().get(2));
    cluster.awaitReady();
    providerIsUp = true;
    slowAnswers.countDown();
    awaitEnds(pending, "paid");
    cluster.nodes().subList(1, 3).forEach(cluster::wipe);
    attemptedIds.clear();

    admin("verify " + cluster.directory(survivor));
    admin("inspect --partition 1 --entries - " + cluster.directory(survivor));
    admin("recover --lost n2,n3 --data-dir " + cluster.directory(survivor));
    cluster.start(survivor);
    cluster.awaitReady();

    awaitEnds(never, "late");
    assertHeldUntilResumed(pending);
  }

  /** Neither a new call, nor a split, nor a restart ends the hold. */
  private void assertHeldUntilResumed(List<String> restored) {
    List<String> pending = new ArrayList<>(restored);
    pending.addAll(call(keys("new", 10), DAY));
    change(partitions -> partitions.split(P1));
    cluster.restart(cluster.leaderOf(P1));
    cluster.awaitReady();
    until(() -> waiting(KindStatus.Cause.HELD) == pending.size());
    var operator = cluster.node(cluster.running().get(0)).cluster();
    assertThat(cluster.await(operator.explain())).asString().contains("`resume`");
    assertThat(attemptedIds).isEmpty();

    assertThat(cluster.await(operator.resume())).isInstanceOf(ClusterChange.Accepted.class);

    awaitEnds(pending, "paid");
    assertThat(attemptedIds)
        .containsExactlyInAnyOrderElementsOf(pending.stream().map(idsByKey::get).toList());
  }

  private static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
  }

  private List<String> keysOf(PartitionId partition, String prefix, int count) {
    return keys(prefix, 10 * count).stream()
        .filter(key -> partitions().ownerOf(key).id().equals(partition))
        .limit(count)
        .toList();
  }

  private List<String> call(List<String> keys, Duration deadline) {
    var client = client();
    var answers =
        keys.stream()
            .map(key -> client.proposeOnce(key + " call " + deadline, RequestId.of(key, "call")))
            .toList();
    for (int i = 0; i < keys.size(); i++) {
      idsByKey.put(keys.get(i), cluster.await(answers.get(i)).resultOrThrow());
    }
    return keys;
  }

  private void awaitEnds(List<String> keys, String expected) {
    var client = client();
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              var answers =
                  keys.stream().map(it -> client.read(it, ReadLevel.LINEARIZABLE)).toList();
              Map<String, String> ends = new TreeMap<>();
              for (int i = 0; i < keys.size(); i++) {
                ends.put(keys.get(i), cluster.await(answers.get(i)).resultOrThrow());
              }
              ends.values().removeIf(expected::equals);
              assertThat(ends).as("the keys whose end is not '%s'", expected).isEmpty();
            });
  }

  private long waiting(KindStatus.Cause... causes) {
    return cluster.running().stream()
        .flatMap(node -> Attempts.get(cluster.system(node)).status().stream())
        .flatMap(kind -> kind.waiting().stream())
        .filter(each -> List.of(causes).contains(each.cause()))
        .mapToLong(KindStatus.Waiting::count)
        .sum();
  }

  private void change(Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    PartitionChange begun = cluster.await(request.apply(partitions()));
    assertThat(cluster.await(partitions().whenDone(begun)))
        .isInstanceOf(PartitionChange.Done.class);
  }

  private void makePoint() {
    var system = cluster.system(cluster.running().get(0));
    PointRequest point = PointRequest.of(system, false).orElseThrow();
    until(() -> point.poll().isPresent());
  }

  private static void admin(String command) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    int status = new AdminTool("admin", "NODES", "").run(List.of(command.split(" ", -1)), out, out);
    assertThat(status).as("%s", bytes).isZero();
  }

  private ClusterPartitions partitions() {
    return cluster.node(cluster.running().get(0)).cluster().partitions();
  }

  private RaftClient<String, String, String> client() {
    NodeId node = cluster.running().get(0);
    return cluster.client(node, application(cluster.system(node)));
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(PATIENCE).until(condition);
  }
}
