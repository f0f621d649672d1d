package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.Counters;
import org.raftactors.examples.metrics.SampleCalls;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.metrics.RaftMetrics;

/**
 * Generates the reference of metrics from the meters that a leader registers. It takes a cluster,
 * because the meters of followers and of other nodes exist only there.
 */
class MetricsPageTest {

  /** A section of the page. It takes the metrics that match and that no earlier section took. */
  private record Section(String title, String introduction, String names) {}

  private static final String INTRODUCTION =
      """
      # Metrics

      Use this page to look up a metric when you build a dashboard or an alert. [Monitoring](monitoring.md) shows how to export
      the metrics, and which of them to watch first. The page is generated from the meters that a node registers.

      The names are those in Prometheus. Every series has the label `node`, so the tables leave that label out. A *counter* only
      grows while the process runs, and a *gauge* shows a current value. A *histogram* counts values in buckets, and covers all
      replicas of a node. Each histogram also comes with a gauge whose name ends in `_max`.
      """;

  private static final List<Section> SECTIONS =
      List.of(
          new Section(
              "Each replica",
              """
              These metrics have the label `partition`, in which 0 is the system partition. While a replica reads its log or is
              stopped, it has no role, and its term and indexes are NaN. A replica that [has not been needed yet](scaling.md#many-partitions) has no
              series. In a cluster of more than 1,024 partitions, only partitions 0 to 64 have these series.\
              """,
              ".*`partition`.*"),
          new Section(
              "Requests",
              "These metrics cover the clients and the replicas of one node.",
              "(apply_duration|client|executor|commands|commit|uncommitted|lease)_.*"),
          new Section(
              "Request ids, tickets, timers and sessions",
              "These metrics add up all replicas of the node, both leaders and followers."
                  + " [Bounds](without-recording.md#bounds) explains the limits.",
              "(table|kept)_.*"),
          new Section(
              "Disk and snapshots",
              "The *store* is the database that holds the logs of all replicas of a node. `wal`"
                  + " stands for write-ahead log.",
              "(wal|store|disk|snapshots?)_.*"),
          new Section(
              "State on disk",
              "The [state store](disks.md#the-state-store) is the database that holds the rows of"
                  + " all state machines on disk of a node. On a node without it, these metrics"
                  + " are 0.",
              "state_store_.*"),
          new Section(
              "Calls to other systems",
              "Each kind of call has its own series. See [When calls"
                  + " wait](stuck.md#when-calls-wait).",
              "calls_.*"),
          new Section(
              "The replicated journal",
              "These metrics count what the persistent actors of the node's actor system do with"
                  + " the [replicated journal](journal.md). Without that journal, they are 0.",
              "journal_.*"),
          new Section(
              "The log archive",
              "See [restoring to a point in time](backups.md#the-log-archive). Without a"
                  + " log archive, these metrics are 0.",
              "archive_.*"),
          new Section("Security", "See [Security](security.md).", "(certificate|security)_.*"),
          new Section(
              "Leadership, replicas and nodes",
              "These metrics describe one node as a whole.",
              ".*"));

  /** What the page adds to the description of a meter, by the name after {@code raft_}. */
  private static final String NOTES =
      """
      state A learner counts as `follower`, and a replica in a pre-vote counts as `candidate`.
      elections_started_total Pre-votes do not count.
      replication_lag_entries Only the leader has this series. `follower` is the follower's node.
      follower_silence_seconds Only the leader has this series. `follower` is the follower's node.
      executor_rejections_total Clients retry most of these requests, so some `not_leader` is normal.
      client_request_duration_seconds Requests that the client refuses at once are left out. Beyond 5,000 values a second, or for each scrape of a client without a replica, a series gets an even sample. So take rates from `raft_client_requests_total`.
      client_requests_total Only the application's requests count. `cause` is the precise [cause of a rejection](causes.md), or `none`.
      client_internal_requests_total The library retries those that fail.
      client_in_flight This includes the library's own requests.
      apply_duration_seconds Beyond 5,000 commands a second, this is an even sample.
      commit_latency_seconds Each batch counts once.
      lease_reads_total These reads need no round of heartbeats.
      replicas Replicas that have not been needed yet do not count.
      state_machines A state machine is `installing` a snapshot, `missing` its state, `stalled` in a call, or `blocked` by a command that it cannot read.
      sleeping_partitions See [Sleep](scaling.md#sleep).
      moving_partitions This covers the whole cluster.
      projection_delay_seconds Take the maximum of all nodes. See [Projections](feeds.md#health).
      splits_total Add up all nodes.
      merges_total Add up all nodes.
      moves_total Add up all nodes.
      heartbeat_delay_seconds Much more than a tick of Pekko's scheduler means that the process pauses or has too few processors.
      sample_age_seconds More than a few seconds means that the replica's actor hangs or gets no thread.
      state_differences_total This alarm must stay 0.
      clock_differences_total This alarm must stay 0.
      certificate_lifetime_seconds The alert `RaftCertificateExpires` fires in the last tenth of this period.
      table_ids This includes the ids of the calls that set or cancel a timer.
      table_sessions A session has one record in each partition that it has used.
      table_budget_bytes This is the node's budget for ids, tickets, timers and sessions.
      table_fullest_partition_ratio At 1, the table is full.
      table_refusals_total The partition's leader counts them, whichever node's budget was full.
      state_store_disk_bytes This includes a damaged database while it is kept.
      state_store_cache_bytes A cache that the application shares through `RocksDbMemorySetup` counts as a whole.
      journal_stale_writes_total Two instances of an entity have run, or a failed write was stored late.
      wal_sync_in_flight_seconds A disk that hangs shows here, and not in the histogram of syncs.
      wal_refused_writes_total These writes were never begun.
      """;

  /** Labels whose values depend on the cluster, or have a page of their own. */
  private static final Set<String> OPEN_LABELS =
      Set.of("cause", "partition", "follower", "peer", "projection");

  @Test
  void page_describesEveryMeter() throws IOException {
    String scrape = scrapeOfALeader();
    Map<String, String> notes =
        matches("(\\w+) (.*)", NOTES).stream()
            .collect(Collectors.toMap(note -> note.group(1), note -> " " + note.group(2)));
    Map<String, String> rows = new TreeMap<>();
    for (MatchResult meter : matches("# HELP raft_(\\w+) (.*)\n# TYPE \\S+ (\\w+)", scrape)) {
      String name = meter.group(1);
      if (!name.endsWith("_max")) {
        assertThat(meter.group(2)).as("the description of %s", name).isNotBlank();
        String meaning = meter.group(2) + "." + notes.getOrDefault(name, "");
        rows.put(
            name,
            "%s` | %s | %s | %s |\n"
                .formatted(name, meter.group(3), labels(name, scrape), meaning));
      }
    }
    assertThat(rows.keySet()).as("metrics").containsAll(notes.keySet());
    List<String> left = new ArrayList<>(rows.values());
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (Section section : SECTIONS) {
      page.append("\n## " + section.title() + "\n\n" + section.introduction() + "\n\n");
      page.append("| Metric | Type | Labels | Meaning |\n|---|---|---|---|\n");
      List<String> own = left.stream().filter(row -> row.strip().matches(section.names())).toList();
      own.forEach(row -> page.append("| `raft_" + row));
      left.removeAll(own);
    }
    ReferencePage.check("metrics.md", getClass(), page.toString());
  }

  private static String labels(String name, String scrape) {
    Map<String, Set<String>> labels = new TreeMap<>();
    for (MatchResult series : matches("(?m)^raft_" + name + "(?:_count)?\\{(.*)}", scrape)) {
      for (MatchResult label : matches("(\\w+)=\"([^\"]*)\"", series.group(1))) {
        labels
            .computeIfAbsent(label.group(1), any -> new TreeSet<>())
            .add("`" + label.group(2) + "`");
      }
    }
    labels.remove("node");
    List<String> lines = new ArrayList<>();
    labels.forEach(
        (label, values) ->
            lines.add(
                "`"
                    + label
                    + "`"
                    + (OPEN_LABELS.contains(label) || values.contains("`" + SampleCalls.KIND + "`")
                        ? ""
                        : ": " + String.join(", ", values))));
    return String.join("<br>", lines);
  }

  private static String scrapeOfALeader() {
    var application = RaftApplication.of(Counters.CODECS, partition -> new Counters());
    try (TestCluster cluster = TestCluster.start(application)) {
      return await()
          .atMost(Duration.ofMinutes(1))
          .pollInSameThread()
          .until(
              () -> scrape(cluster),
              text -> text.contains("follower=\"") && text.contains("peer=\""));
    }
  }

  private static String scrape(TestCluster cluster) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    var system = cluster.system(cluster.leaderOf(new PartitionId(1)));
    SampleCalls.register(system);
    ProjectionDelays.get(system)
        .note("runner", new ProjectionDelays.Report("orders", "", 0, "", false));
    try (RaftMetrics metrics = RaftMetrics.of(system)) {
      metrics.bindTo(registry);
      return registry.scrape();
    }
  }

  private static List<MatchResult> matches(String expression, String text) {
    return Pattern.compile(expression).matcher(text).results().toList();
  }
}
