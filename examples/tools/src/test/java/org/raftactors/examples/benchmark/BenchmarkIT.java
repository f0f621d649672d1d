package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.fixtures.Installed;

/**
 * The benchmark measures in every way that it offers. Its figures say nothing here. Most of these
 * tests count operations within a second or two and need an idle machine, so they run only with
 * {@code -Dbenchmark.scenarios=all}.
 */
@Tag("release")
@Tag("processes")
class BenchmarkIT {

  @TempDir private Path directory;
  @TempDir private Path output;

  private List<JsonNode> run(String line) throws Exception {
    return SmallBenchmark.run(line, directory, output);
  }

  private static void assertNodesOf(JsonNode line, String... names) {
    for (String name : names) {
      assertThat(line.path(name)).as("%s of %s", name, line).hasSize(3);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void load_isMeasuredOverHttpAndDrawn() throws Exception {
    Path other = Files.writeString(directory.resolve("other"), "not the benchmark's");
    Path chart = directory.resolve("chart.svg");
    List<JsonNode> lines =
        run(
            "--cells 16:8,1024:4 --partitions 2 --reads 30 --prewarm 1 --prewarm-window 4"
                + " --warm 1 --measure 2 --mode http --chart "
                + chart);
    assertThat(lines)
        .extracting(line -> line.path("kind").asText())
        .containsExactly("prewarm", "bench", "bench");
    for (JsonNode line : lines.subList(1, 3)) {
      assertThat(line.path("mode").asText()).isEqualTo("http");
      assertThat(line.path("errors").asLong(-1)).as("errors of %s", line).isZero();
      assertThat(line.path("replicas_agree").asBoolean()).isTrue();
      assertThat(line.path("ops_s").asLong()).isPositive();
      assertThat(line.path("read_p50_us").asLong()).isPositive();
      assertThat(line.path("write_p50_us").asLong()).isPositive();
      assertNodesOf(line, "leaders", "gc_ms", "syncs_per_1000", "rss_mb", "disk_mb");
    }
    assertThat(lines.get(1).path("payload").asInt()).isEqualTo(16);
    assertThat(lines.get(2).path("window").asInt()).isEqualTo(4);
    DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(chart.toFile());
    try (var left = Files.list(directory)) {
      assertThat(left).as("its own data is gone, and no more").containsOnly(other, chart);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void load_keepsItsRateWhileAFollowerCatchesUp() throws Exception {
    JsonNode line =
        run("--cells 16:64 --rate 50 --reads 30 --absence --sync off --keys 9 --prewarm 0 --warm 1"
                + " --measure 2")
            .get(0);
    assertThat(line.path("errors").asLong(-1)).isZero();
    assertThat(line.path("replicas_agree").asBoolean()).isTrue();
    assertThat(line.path("sync").asBoolean(true)).isFalse();
    // After a stall, operations of the warm-up end within the measurement.
    assertThat(line.path("ops_s").asLong()).isBetween(1L, 100L);
    assertThat(line.path("caught_up_s").asDouble()).isPositive();
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void requests_areMeasuredSideBySide() throws Exception {
    List<JsonNode> lines =
        run("--scenario requests --cells 16:2 --partitions 2 --prewarm 0 --warm 0 --measure 2");

    assertThat(lines)
        .allMatch(line -> line.path("errors").asLong(-1) == 0)
        .extracting(line -> line.path("read_level").asText(line.path("mode").asText()))
        .containsExactly("client", "session", "linearizable", "lease", "token", "stale");
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void overload_isMeasuredAndDrawn() throws Exception {
    Path chart = directory.resolve("chart.svg");
    List<JsonNode> lines =
        run(
            "--scenario overload --cells 16:4 --apply-micros 10000 --prewarm 0 --warm 2 --measure 1"
                + " --chart "
                + chart);

    assertThat(lines.subList(1, lines.size()))
        .allSatisfy(line -> assertNodesOf(line, "live_heap_mb", "rss_mb"))
        .extracting(line -> line.path("times_peak").asDouble())
        .containsExactly(0.5, 1.0, 2.0, 4.0, 0.5);
    var picture = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(chart.toFile());
    assertThat(picture.getElementsByTagName("polyline").getLength()).isEqualTo(6);
  }

  /** The rows of Spring need a module that is built later, so they run only with all scenarios. */
  @Test
  void features_printEachRowAndCountTheMoney() throws Exception {
    Installed.require(
        PostgresServers.find(null).isPresent(), "PostgreSQL with pgbench is not installed");
    boolean withSpring = "all".equals(System.getProperty("benchmark.scenarios"));
    List<String> rows =
        FeatureRows.all().stream()
            .filter(
                row ->
                    withSpring
                        || (row.ours().rig() != Rig.SPRING
                            && !row.name().matches(".*(-64|-1024|-large)")))
            .map(FeatureRow::name)
            .toList();
    assertThat(directory.toFile().setExecutable(true, false))
        .as("PostgreSQL's user may enter")
        .isTrue();

    List<String> lines =
        SmallBenchmark.print(
            "--scenario features --smoke --rows " + String.join(",", rows), directory, output);

    assertThat(lines)
        .filteredOn(line -> line.matches("\\| [a-z].*"))
        .extracting(line -> line.split(" ", -1)[1])
        .isEqualTo(rows);
    assertThat(lines).anyMatch(line -> line.contains("after the group wallet | exact"));
  }

  @Test
  void wallet_isMeasuredAlone_withoutPostgres() throws Exception {
    List<JsonNode> lines =
        run(
            "--scenario wallet --cases hot --accounts 20 --rounds 1 --prewarm 0 --warm 0 --measure"
                + " 1 --postgres "
                + directory);

    assertThat(output.resolve("err")).content().contains("measuring only the wallet");
    assertThat(lines)
        .extracting(line -> line.path("kind").asText())
        .containsExactly("hot", "money");
    assertThat(
            List.of("bytes", "peer_messages", "client_messages", "own_messages", "events", "syncs"))
        .allMatch(cost -> lines.get(0).path(cost).asDouble() > 0);
    assertThat(lines.get(1).path("missing_cents").asLong(-1)).isZero();
  }

  @Test
  void service_isMeasuredAlone_withoutEtcd() throws Exception {
    List<JsonNode> lines =
        run(
            "--scenario service --cases latency --accounts 20 --rate 20 --rounds 1 --prewarm 0"
                + " --warm 0 --measure 1 --etcd "
                + directory);

    assertThat(output.resolve("err")).content().contains("measuring only the wallet");
    assertThat(lines)
        .extracting(line -> line.path("kind").asText())
        .containsExactly("latency", "median", "money");
    assertThat(lines.get(2).path("missing_cents").asLong(-1)).isZero();
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void serviceRates_areMeasured_withoutRestate() throws Exception {
    List<JsonNode> lines =
        run(
            "--scenario service --cases rates --accounts 20 --rounds 1 --prewarm 0 --warm 0"
                + " --measure 1");

    assertThat(lines)
        .filteredOn(line -> line.has("of"))
        .allMatch(line -> line.path("ops_s").asDouble() > 0)
        .extracting(line -> line.path("of").asText())
        .containsExactly(
            "deposit-1", "deposit-64", "deposit-512", "transfer-1", "transfer-64", "transfer-512");
    assertThat(lines.get(lines.size() - 1).path("missing_cents").asLong(-1)).isZero();
  }

  @Test
  void service_isOverloadedAndRestarted() throws Exception {
    List<JsonNode> lines =
        run(
            "--scenario service --cases overload,deploy,roll --accounts 20 --rate 10 --restart-rate"
                + " 10 --restarts 1 --rounds 1 --prewarm 0 --warm 0 --measure 3 --etcd "
                + directory);

    assertThat(lines)
        .extracting(line -> line.path("kind").asText())
        .containsExactly("overload", "median", "deploy", "median", "roll", "median", "money");
    assertThat(lines.get(0).path("wasted_4x").asDouble(-1)).isBetween(0.0, 1.0);
    assertThat(lines.get(3).path("timely_share_of_all").asDouble()).isPositive();
    assertThat(lines.get(5).path("gap_ms_range")).hasSize(2);
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void service_isMeasuredThroughRestarts() throws Exception {
    List<JsonNode> lines =
        run(
            "--scenario service --cases start,kill,roll --accounts 20 --restart-rate 10 --ids 100"
                + " --rounds 1 --prewarm 0 --warm 0");

    assertThat(lines)
        .filteredOn(line -> line.has("of"))
        .allMatch(line -> line.path("gap_ms").asDouble() > 0 || line.path("ready_s").asDouble() > 0)
        .extracting(line -> line.path("of").asText())
        .containsSubsequence("roll", "kill", "start", "start");
  }

  @Test
  void failover_isMeasuredForEveryPartitionAndBesideAPeer() throws Exception {
    List<JsonNode> lines =
        run(
            "--scenario failover --cells 16:8 --partitions 2 --prewarm 1 --peer-command"
                + " echo$IFS'{\"peer\":\"p\",\"kind\":\"failover\",\"groups\":{partitions},"
                + "\"payload\":16,\"window\":8,\"kill_to_first_commit_ms\":1}'");
    JsonNode line = lines.get(0);
    double first = line.path("kill_to_first_commit_ms").asDouble();
    assertThat(first).isPositive();
    assertThat(line.path("kill_to_last_commit_ms").asDouble()).isGreaterThanOrEqualTo(first);
    assertThat(line.path("kill_to_client_commit_ms").asDouble()).isPositive();
    assertThat(line.path("replicas_agree").asBoolean()).isTrue();
    assertThat(lines)
        .extracting(each -> each.path("kind").asText())
        .containsExactly("failover", "failover", "ratio");
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void splitAndJoin_areMeasured() throws Exception {
    String small = " --mebibytes 8 --partitions 4 --rate 50 --prewarm 0 --measure 1";
    assertThat(run("--scenario split" + small))
        .extracting(line -> line.path("kind").asText())
        .startsWith("quiet", "split", "merge");
    assertThat(run("--scenario join" + small).get(1).path("moved_partitions").asInt()).isEqualTo(3);
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void table_isMeasuredBesideAPeerAndDrawn() throws Exception {
    Path chart = directory.resolve("chart.svg");
    List<JsonNode> lines =
        run(
            "--scenario table --rows peers-1,partitions,split --rounds 1 --mebibytes 4 --prewarm 0"
                + " --warm 3 --measure 2 --peer"
                + " p=echo$IFS'{\"kind\":\"bench\",\"window\":1,\"ops_s\":9,\"p99_us\":9}' --chart "
                + chart);

    assertThat(lines)
        .filteredOn(line -> line.path("kind").asText().equals("row"))
        .allMatch(line -> line.path("ratio").asDouble() > 0)
        .extracting(line -> line.path("row").asText())
        .containsExactly("peers-1", "peers-1", "partitions-16", "partitions-1024", "split");
    DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(chart.toFile());
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void restart_isMeasured() throws Exception {
    JsonNode line = run("--scenario restart --cells 16:8 --entries 20 --class-archive").get(0);
    assertThat(line.path("applied").asLong()).isGreaterThanOrEqualTo(20);
    assertThat(line.path("cluster_applied_ms").asDouble()).isPositive();
    assertThat(line.path("follower_applied_ms").asDouble()).isPositive();
    assertThat(line.path("replicas_agree").asBoolean()).isTrue();
  }

  @Test
  @EnabledIfSystemProperty(named = "benchmark.scenarios", matches = "all")
  void idleCluster_isMeasured() throws Exception {
    List<JsonNode> lines =
        run("--scenario sleep --tls --partitions 4 --prewarm 0 --warm 0 --measure 1");

    assertThat(lines.get(1).path("busy_ops_s").asLong()).isPositive();
    assertThat(lines.get(1).path("kill_to_all_led_s").asDouble()).isPositive();
    JsonNode line = lines.get(0);
    assertThat(line.path("groups").asInt()).isEqualTo(4);
    assertThat(line.path("start_to_all_led_s").asDouble()).isPositive();
    assertNodesOf(line, "cpu_pct_of_one_core", "rss_mb", "threads", "leaders");
  }
}
