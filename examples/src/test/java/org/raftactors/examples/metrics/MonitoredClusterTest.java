package org.raftactors.examples.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.fixtures.Await.get;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.admin.internal.http.UnguardedRoutes;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.NodeConfig;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Three nodes in this JVM, scraped by a real Prometheus while they work and while they break. */
@Tag("release")
@Tag("nodes")
class MonitoredClusterTest {

  private static final String HOST = "127.0.0.1";
  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final int WRITES = 20;

  @TempDir private Path directory = Path.of("");

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final List<String> targets = new ArrayList<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();

  /** On n3 it hangs in the command "break", and throws when it is released. */
  private final class Machine implements StateMachine<String, String, String> {
    private final String node;

    Machine(String node) {
      this.node = node;
    }

    @Override
    public String apply(ApplyContext context, String command) {
      if (command.equals("break") && node.equals("n3") && released.join()) {
        throw new IllegalStateException("broken");
      }
      return command;
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      return out -> out.write(0);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      assertThat(in.state().read()).isZero();
    }
  }

  @AfterEach
  void stopNodes() throws Exception {
    released.complete(false);
    systems.forEach(ActorSystem::terminate);
    for (ActorSystem<Void> system : systems) {
      get(system.getWhenTerminated());
    }
  }

  @Test
  void alerts_fire_whenTheirConditionLasts() throws Exception {
    assertThat(Prometheus.promtool("", "test", "rules", "alerts-test.yml")).contains("SUCCESS");
    assertThat(matches("Raft[A-Z]\\w+", read("alerts-test.yml")))
        .isEqualTo(matches("Raft[A-Z]\\w+", read("alerts.yml")));
  }

  @Test
  @DisplayName("L-16: metrics tell apart the nodes of one process")
  void queries_tellTheStateOfTheCluster() throws Exception {
    Prometheus.program("prometheus");
    startNodes();
    try (Prometheus prometheus = new Prometheus(directory, targets)) {
      RaftClient<String, String, String> client =
          RaftNode.get(systems.get(0)).client(application("n1"));
      checkFigures(prometheus, client);
      SampleCalls.register(systems.get(0));
      ProjectionDelays.get(systems.get(0))
          .note("runner", new ProjectionDelays.Report("orders", "", 1_500, "", false));
      awaitSeries(prometheus, "raft_projection_delay_seconds{projection='orders'} == 1.5");
      checkScrape();
      checkDashboard(prometheus);
      for (String alert : prometheus.alerts().values()) {
        // An alert whose selector matches nothing would be silent for ever.
        for (String selector : matches("raft_\\w+(\\{[^}]*})?", alert)) {
          awaitSeries(prometheus, selector);
        }
      }
      checkFailures(prometheus, client);
    }
  }

  private void startNodes() throws Exception {
    List<Integer> ports = FreePorts.find(3);
    List<String> nodes =
        IntStream.range(0, 3)
            .mapToObj(i -> "n" + (i + 1) + "@" + HOST + ":" + ports.get(i))
            .toList();
    for (int i = 0; i < 3; i++) {
      String id = "n" + (i + 1);
      NodeConfig config =
          new NodeConfig(id, HOST, ports.get(i), HOST, nodes, directory.resolve(id), 2);
      ActorSystem<Void> system =
          ActorSystem.create(
              Behaviors.empty(),
              "monitored",
              config.load(Map.of("raft-actors.partition.apply-stall-timeout", "2s")));
      systems.add(system);
      var server = get(Http.get(system).newServerAt(HOST, 0).bind(UnguardedRoutes.metrics(system)));
      targets.add(HOST + ":" + server.localAddress().getPort());
      if (i == 0) {
        assertThat(scrape()).as("before the start").contains("raft_leaders{node=\"n1\"} 0");
        assertThat(directory.resolve(id)).doesNotExist();
      }
      var unused = RaftNode.get(system).start(application(id));
    }
  }

  private void checkFigures(Prometheus prometheus, RaftClient<String, String, String> client)
      throws Exception {
    for (int i = 0; i < WRITES; i++) {
      await(
          () ->
              assertThat(get(client.propose("key", "value")))
                  .isInstanceOf(ProposalResult.Committed.class));
    }
    get(client.propose("key", "x".repeat(4 << 20)));
    RaftNode node = RaftNode.get(systems.get(0));
    PartitionId partition = node.partitionFor("key");
    awaitSeries(
        prometheus,
        "count(raft_applied_index{partition='%d'} > %d) == 3".formatted(partition.value(), WRITES));
    get(node.takeSnapshot(partition, CEILING));
    for (String truth :
        List.of(
            "sum(raft_state{state='leader'}) == 3 and sum(raft_state{state='follower'}) == 6",
            "count(raft_current_term >= 1) == 9",
            "count(raft_commit_index == raft_applied_index) == 9",
            "count(raft_election_timeout_seconds >= 1 <= 2) == 9",
            "count(raft_replication_lag_entries{follower=~'n[123]'} == 0) == 6",
            "sum(raft_client_requests_total{kind='write', outcome='ok'}) == " + WRITES,
            "sum(raft_client_requests_total{reason='too_large'}) == 1",
            "sum(raft_client_requests_total{cause='command-too-large'}) == 1",
            "sum(raft_client_request_duration_seconds_count{kind='write', outcome='ok'}) == "
                + WRITES,
            "0 < sum(raft_client_request_duration_seconds_sum) < 600",
            "count(raft_apply_duration_seconds_count >= %d) == 3".formatted(WRITES),
            "sum(raft_commit_latency_seconds_count) > 0",
            "sum(raft_elections_started_total) >= 3",
            "sum(raft_election_duration_seconds_count) >= 3",
            "raft_snapshots_total{node='n1', outcome='done'} >= 1",
            "count(raft_wal_sync_latency_seconds_count == raft_wal_batches_total > 0) == 3",
            "count(0 < raft_disk_free_bytes <= raft_disk_size_bytes) == 3")) {
      awaitSeries(prometheus, truth);
    }
  }

  private void checkScrape() throws Exception {
    String own =
        scrape()
            .lines()
            .filter(line -> line.matches("(# \\w+ )?raft_.*"))
            .collect(Collectors.joining("\n", "", "\n"));
    assertThat(Prometheus.promtool(own, "check", "metrics")).isEmpty();
    Set<String> documented = matches("(?<=`)raft_\\w+", read("../../../src-docs/metrics.md"));
    await(
        () -> {
          Set<String> exported = new TreeSet<>();
          for (String target : targets) {
            exported.addAll(matches("(?<=# TYPE )raft_\\w+", Prometheus.get(target + "/metrics")));
          }
          exported.removeIf(name -> name.endsWith("_max"));
          assertThat(documented).containsExactlyInAnyOrderElementsOf(exported);
        });
  }

  private static void checkDashboard(Prometheus prometheus) throws Exception {
    JsonNode dashboard = new ObjectMapper().readTree(read("dashboard.json"));
    assertThat(dashboard.findParents("expr")).isNotEmpty();
    for (JsonNode target : dashboard.findParents("expr")) {
      awaitLabels(
          prometheus,
          target.path("expr").asText(),
          matches("(?<=\\{\\{)\\w+", target.path("legendFormat").asText()));
    }
    for (JsonNode variable : dashboard.at("/templating/list")) {
      if (variable.path("type").asText().equals("query")) {
        Matcher call =
            Pattern.compile("label_values\\((.*), (\\w+)\\)")
                .matcher(variable.path("query").asText());
        assertThat(call.matches()).isTrue();
        awaitLabels(prometheus, call.group(1), Set.of(call.group(2)));
      }
    }
  }

  private void checkFailures(Prometheus prometheus, RaftClient<String, String, String> client)
      throws Exception {
    Map<String, String> alerts = prometheus.alerts();
    for (String name : List.of("RaftStateMachineStuck", "RaftReplicaFailed", "RaftNoLeader")) {
      awaitSeries(prometheus, "absent(" + alerts.get(name) + ")");
    }
    await(
        () -> {
          var unused = client.propose("key", "break");
          assertThat(released.getNumberOfDependents()).isPositive();
        });
    awaitSeries(
        prometheus, alerts.get("RaftStateMachineStuck") + " and {node='n3', condition='stalled'}");
    awaitSeries(prometheus, "raft_apply_lag_entries{node='n3'} > 0");

    released.complete(true);
    awaitSeries(prometheus, "(" + alerts.get("RaftReplicaFailed") + ") == 1");
    await(
        () -> {
          get(client.propose("key", "missed"));
          assertThat(prometheus.query("raft_replication_lag_entries{follower='n3'} > 0"))
              .isNotEmpty();
        });

    get(RaftNode.get(systems.get(1)).stop());
    awaitSeries(prometheus, "(" + alerts.get("RaftNoLeader") + ")");
    awaitSeries(prometheus, "absent(raft_state{node='n2'}) and on (node) raft_leaders == 0");
  }

  private RaftApplication<String, String, String> application(String node) {
    return RaftApplication.of(
        new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
        partition -> new Machine(node));
  }

  private String scrape() throws Exception {
    return Prometheus.get(targets.get(0) + "/metrics");
  }

  private static void awaitSeries(Prometheus prometheus, String query) {
    awaitLabels(prometheus, query, Set.of());
  }

  private static void awaitLabels(Prometheus prometheus, String template, Set<String> labels) {
    String query =
        template.replace("$job", "kv").replace("$node", ".*").replace("$__rate_interval", "1m");
    await(
        () -> {
          JsonNode series = prometheus.query(query);
          assertThat(series).as(query).isNotEmpty();
          assertThat(labels).as(query).allMatch(series.at("/0/metric")::has);
        });
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(CEILING)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(assertion);
  }

  private static Set<String> matches(String regex, String text) {
    return Pattern.compile(regex)
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toSet());
  }

  private static String read(String file) throws IOException {
    return Files.readString(Prometheus.FILES.resolve(file));
  }
}
