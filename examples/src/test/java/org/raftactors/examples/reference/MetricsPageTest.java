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

      [Monitoring](monitoring.md) shows how to export these metrics, and which to watch first. A node's answer to `GET /metrics`
      has a fuller description of many metrics, and all values of their labels.

      Every series also has the label `node`. A name that ends in `_total` is a counter. A histogram covers all replicas of a node,
      and comes with a gauge that ends in `_max`. The other metrics are gauges. Those of an unused feature are 0 unless their line
      says otherwise.
      """;

  private static final List<Section> SECTIONS =
      List.of(
          new Section(
              "Each replica",
              """
              Partition 0 is the system partition. A replica that is stopped or reads its log has no role, and NaN as its term and indexes.
              One that has not been needed yet has no series. Above 1,024 partitions, only partitions 0 to 64 have series.

              """,
              ".*[{,]partition[,}].*"),
          new Section(
              "Requests",
              "",
              "(apply_duration|client|executor|commands|commit|uncommitted|lease)_.*"),
          new Section(
              "Request ids, tickets, timers and sessions",
              "These metrics add up all replicas of the node, both leaders and followers.\n\n",
              "(table|kept)_.*"),
          new Section(
              "Disk and snapshots",
              "The *store* holds the logs of a node, and the *state store* its rows. `wal` stands"
                  + " for write-ahead log.\n\n",
              "(wal|store|state_store|disk|snapshots?)_.*"),
          new Section("Messages and calls", "", "(messages|scheduled|calls)_.*"),
          new Section("The replicated journal", "", "journal_.*"),
          new Section("The log archive", "", "archive_.*"),
          new Section("Security", "", "(certificate|security)_.*"),
          new Section("Leadership, replicas and nodes", "", ".*"));

  @Test
  void page_describesEveryMeter() throws IOException {
    String scrape = scrapeOfALeader();
    Map<String, String> rows = new TreeMap<>();
    for (MatchResult meter : matches("# HELP raft_(\\w+) (.*)\n# TYPE \\S+ (\\w+)", scrape)) {
      String name = meter.group(1);
      if (!name.endsWith("_max")) {
        assertThat(meter.group(2)).as("the description of %s", name).isNotBlank();
        String type = meter.group(3);
        assertThat(name.endsWith("_total"))
            .as("%s is a %s", name, type)
            .isEqualTo(type.equals("counter"));
        rows.put(
            name,
            "%s%s`%s: %s\n"
                .formatted(
                    name,
                    labels(name, scrape),
                    type.equals("histogram") ? " (histogram)" : "",
                    ReferencePage.firstSentence(meter.group(2) + ".")));
      }
    }
    List<String> left = new ArrayList<>(rows.values());
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (Section section : SECTIONS) {
      page.append("\n## " + section.title() + "\n\n" + section.introduction());
      List<String> own = left.stream().filter(row -> row.strip().matches(section.names())).toList();
      own.forEach(row -> page.append("- `raft_" + row));
      left.removeAll(own);
    }
    ReferencePage.check("metrics.md", getClass(), page.toString());
  }

  private static String labels(String name, String scrape) {
    Set<String> labels = new TreeSet<>();
    for (MatchResult series : matches("(?m)^raft_" + name + "(?:_count)?\\{(.*)}", scrape)) {
      matches("(\\w+)=\"", series.group(1)).forEach(label -> labels.add(label.group(1)));
    }
    labels.remove("node");
    return labels.isEmpty() ? "" : "{" + String.join(",", labels) + "}";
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
