package org.raftactors.cluster.scenarios.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.ManualControl.answered;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.fixtures.Tally.committed;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectReason;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.KeysApartException;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.internal.support.util.KeySpace;

/** Sessions, request ids, tickets and timers on three nodes whose partitions change. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
@Tag("nodes")
class ExactlyOnceReshapingTest {
  private static final PartitionId FIRST = new PartitionId(1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final RequestId ID = RequestId.of("order", "");

  private final Map<String, Integer> counts = new HashMap<>();
  private RealCluster cluster;
  private RaftNode node;
  private ClusterPartitions partitions;
  private RaftClient<String, String, String> client;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = new RealCluster(directory, "n1", "n2", "n3");
    for (String id : List.of("n1", "n2", "n3")) {
      cluster.up(id, Tally.APPLICATION);
    }
    cluster.awaitReady();
    node = cluster.get("n1").node();
    client = cluster.get("n1").client();
    partitions = node.cluster().partitions();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void requests_takeEffectOnce_overASplitAndAMerge() {
    List<RaftSession<String, String>> sessions =
        cluster.all().stream().map(each -> each.client().renewingSession()).toList();
    List<String> keys = keys("id");
    assertThat(committed(client.proposeAll(keys, keys, ID, LONG))).containsOnly("1");
    Runnable check = leaveOpen("split");

    PartitionId child = underLoad(sessions, () -> partitions.split(FIRST));

    assertThat(keys).map(node::partitionFor).containsOnly(FIRST, child);
    check.run();
    assertThat(committed(client.proposeAll(keys, keys, ID, LONG))).containsOnly("1");
    assertThatThrownBy(() -> done(client.proposeAll(keys, keys, RequestId.of("new", ""), LONG)))
        .hasCauseInstanceOf(KeysApartException.class);
    check = leaveOpen("merge");

    underLoad(sessions, () -> partitions.merge(FIRST, child));

    check.run();
    assertThat(committed(sessions.get(0).proposeAll(keys, keys, LONG))).containsOnly("2");
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                counts.forEach(
                    (key, count) ->
                        assertThat(cluster.read("n2", key, ReadLevel.LINEARIZABLE))
                            .as(key)
                            .isEqualTo(count.toString())));
  }

  @Test
  void partitionByName_getsAllRequestsOfItsView_untilItIsRemoved() {
    RaftClient<String, String, String> jobs =
        client.forPartition(
            changed(partitions.whenDone(answered(() -> partitions.create("jobs")))));
    RaftSession<String, String> session = jobs.renewingSession();
    assertThat(committed(session.propose("job", "job"))).isEqualTo("1");
    committed(jobs.commit(committed(jobs.prepare("job", "job", HOUR))));
    assertThat(done(jobs.read("job", "job", ReadLevel.LINEARIZABLE, LONG)))
        .hasFieldOrPropertyWithValue("result", "2");

    changed(partitions.whenDone(answered(() -> partitions.remove("jobs"))));

    assertThat(List.of(done(session.propose("job", "job")), done(jobs.propose("job", "job"))))
        .containsOnly(
            new ProposalResult.Rejected<>(
                RejectReason.UNAVAILABLE, Optional.empty(), Duration.ZERO));
    assertThat(cluster.read("n1", "job", ReadLevel.LINEARIZABLE)).isEqualTo("0");
    assertThatThrownBy(() -> client.forPartition(FIRST)).hasMessageContaining("has no name");
  }

  /**
   * Leaves ids, tokens, open tickets and pending timers. Returns the check that they still count.
   */
  private Runnable leaveOpen(String name) {
    List<Runnable> checks = new ArrayList<>();
    RaftClient<String, String, String> other = cluster.get("n3").client();
    for (String key : keys(name)) {
      Token token =
          ((ProposalResult.Committed<String>) done(client.proposeOnce(key, key, ID))).token();
      Ticket ticket = committed(client.prepare(key, key, HOUR));
      committed(client.setTimer(key, "late", Instant.now().plus(HOUR), key));
      checks.add(
          () -> {
            var again = (ProposalResult.Committed<String>) done(other.proposeOnce(key, key, ID));
            assertThat(again.result()).isEqualTo("1");
            for (ReadLevel level :
                List.of(
                    ReadLevel.atLeast(token), ReadLevel.atLeast(again.token()), ReadLevel.LEASE)) {
              assertThat(done(other.read(key, key, level, LONG)))
                  .hasFieldOrPropertyWithValue("result", "1");
            }
            assertThat(committed(other.commit(ticket))).isEqualTo(new TicketOutcome.Applied<>("2"));
            assertThat(committed(other.cancelTimer(key, "late"))).isTrue();
          });
    }
    return () -> checks.forEach(Runnable::run);
  }

  /** Keeps two rounds of requests in flight from before a change until it is over. */
  private PartitionId underLoad(
      List<RaftSession<String, String>> sessions,
      Supplier<CompletionStage<PartitionChange>> change) {
    List<Runnable> earlier = round(sessions);
    var end =
        partitions
            .whenDone(granted(change))
            .toCompletableFuture()
            .orTimeout(2 * LONG.toSeconds(), TimeUnit.SECONDS);
    while (!end.isDone()) {
      List<Runnable> later = round(sessions);
      earlier.forEach(Runnable::run);
      earlier = later;
    }
    earlier.forEach(Runnable::run);
    return changed(end);
  }

  /** Sends requests, and returns their checks. The nth command for a key must count n. */
  private List<Runnable> round(List<RaftSession<String, String>> sessions) {
    List<Runnable> checks = new ArrayList<>();
    for (int i = 0; i < sessions.size(); i++) {
      for (String key : keys("session" + i)) {
        String count = counts.merge(key, 1, Integer::sum).toString();
        var outcome = sessions.get(i).propose(key, key);
        checks.add(() -> assertThat(committed(outcome)).as(key).isEqualTo(count));
      }
    }
    for (String key : keys("deferred")) {
      int count = counts.merge(key, 2, Integer::sum);
      var timer = client.setTimer(key, "t" + count, Instant.now().plusMillis(100), key);
      var ticket =
          client
              .prepare(key, key, HOUR)
              .thenCompose(
                  made -> client.commit(((ProposalResult.Committed<Ticket>) made).result()));
      checks.add(() -> committed(timer));
      checks.add(() -> assertThat(committed(ticket)).isInstanceOf(TicketOutcome.Applied.class));
    }
    return checks;
  }

  /** Returns a key from each half of the range that the first partition began with. */
  private List<String> keys(String prefix) {
    KeySpace space = new KeySpace(mapOf(node).initialPartitions());
    long half = space.firstPosition(new PartitionId(2)) >>> 1;
    return IntStream.of(0, 1)
        .mapToObj(
            part ->
                IntStream.range(0, 1_000)
                    .mapToObj(i -> prefix + "-" + i)
                    .filter(key -> Long.divideUnsigned(space.position(key), half) == part)
                    .findFirst()
                    .orElseThrow())
        .toList();
  }

  private static PartitionId changed(CompletionStage<PartitionChange> change) {
    assertThat(done(change)).isInstanceOf(PartitionChange.Done.class);
    return ((PartitionChange.Done) done(change)).partition();
  }
}
