package org.raftactors.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.benchmark.TableOptions.Row;

class TableTest {

  private final Results results = new Results(new PrintStream(OutputStream.nullOutputStream()));

  private void line(int round, String peer, String kind, String figures) {
    results.beginRound(round);
    results.addText(
        "{'peer':'%s','kind':'%s',%s}".formatted(peer, kind, figures).replace('\'', '"'));
  }

  private List<ObjectNode> rows(String names, int rounds) {
    return new TableRatios(results.lines(), rounds).of(TableOptions.parse(names, List.of("p=x")));
  }

  @Test
  void options_chooseRowsByNameOrGroupAndKeepTheirPeers() {
    Options options =
        Options.parse(
            "--scenario=table", "--rows=split,etcd,peers-1", "--peer=A b=x -Dy=z", "--peer", "c=d");

    assertThat(options.table().rows())
        .containsExactly(Row.PEERS_1, Row.ETCD_1, Row.ETCD_64, Row.ETCD_256, Row.SPLIT);
    assertThat(options.table().peers())
        .containsExactly(Map.entry("A b", "x -Dy=z"), Map.entry("c", "d"));
    assertThat(options.rounds()).isEqualTo(3);
    assertThat(Options.parse("--scenario=table").table().rows()).containsExactly(Row.values());
  }

  @Test
  void recommendedJvmOptions_yieldToThoseOfTheCommandLine() {
    System.setProperty("benchmark.node-options", "-Xmx1g -XX:+UseParallelGC");
    try {
      assertThat(Options.parse("--scenario=table", "-Dx=y").jvm())
          .containsExactly("-Xmx1g", "-XX:+UseParallelGC", "-Dx=y");
      assertThat(Options.parse("--scenario=table", "-XX:+UseG1GC", "-Xmx2g").jvm())
          .containsExactly("-Xmx1g", "-XX:+UseG1GC", "-Xmx2g");
      assertThat(Peer.command(Options.parse("--peer-command=p {jvm}", "-Dx=y")))
          .isEqualTo("p -Xmx1g");
    } finally {
      System.clearProperty("benchmark.node-options");
    }
  }

  @Test
  void turn_getsEveryJvmOptionOfTheTable() {
    System.setProperty("benchmark.node-options", "--enable-native-access=ALL-UNNAMED -Xmx1g");
    try {
      Table table = new Table(Options.parse("--scenario=table", "-Dx=y"), results);

      assertThat(table.part("--mode client").jvm())
          .containsExactly("--enable-native-access=ALL-UNNAMED", "-Xmx1g", "-Dx=y");
    } finally {
      System.clearProperty("benchmark.node-options");
    }
  }

  @Test
  void ratio_isTheMedianOfTheRatiosWithinEachRound() {
    int[][] rates = {{100, 400}, {200, 100}, {900, 300}}; // The medians' ratio would be 2/3.
    for (int i = 0; i < rates.length; i++) {
      line(i + 1, Results.OURS, "bench", "'window':1,'p99_us':30,'ops_s':" + rates[i][0]);
      line(i + 1, Results.OURS, "prewarm", "'window':1,'ops_s':1");
      line(i + 1, Results.OURS, "bench", "'window':64,'ops_s':1");
      line(i + 1, "p", "bench", "'window':1,'p99_us':10,'ops_s':" + rates[i][1]);
    }

    List<ObjectNode> rows = rows("peers-1", 3);

    assertThat(TableRatios.text(rows.get(0), 3)).endsWith("2.00 (0.25 to 3.00), higher is better");
    assertThat(TableRatios.text(rows.get(1), 3)).endsWith("3.00 (3.00 to 3.00), lower is better");
  }

  @Test
  void eachRow_dividesItsOwnTwoSides() {
    line(1, "kv", "service", "'window':64,'ops_s':30");
    line(1, "etcd", "service", "'window':64,'ops_s':20");
    line(1, Results.OURS, "bench", "'groups':1,'window':1024,'ops_s':100");
    line(1, Results.OURS, "bench", "'groups':16,'window':1024,'ops_s':80");
    line(1, Results.OURS, "bench", "'groups':1024,'window':1024,'ops_s':10");
    line(1, Results.OURS, "plain", "'groups':1024,'window':1024,'ops_s':40");
    for (int wait : List.of(60, 10, 20, 20, 90)) {
      line(1, Results.OURS, "split", "'longest_wait_ms':" + wait);
      line(1, Results.OURS, "merge", "'longest_wait_ms':999");
    }

    assertThat(rows("etcd-64,partitions,split", 1))
        .extracting(row -> row.path("ratio").asDouble())
        .containsExactly(1.5, 0.8, 0.25, 3.0);
  }

  @Test
  void doubtfulRounds_areLeftOutOrNamed() {
    line(1, Results.OURS, "bench", "'window':64,'ops_s':10,'other_cpu_cores':0.9");
    line(1, "p", "bench", "'window':64,'ops_s':10,'errors':7");
    line(2, Results.OURS, "bench", "'window':64,'ops_s':10");
    line(2, "p", "bench", "'window':64,'ops_s':1,'replicas_agree':false");

    List<ObjectNode> rows = rows("peers-64,peers-1024", 2);

    assertThat(TableRatios.text(rows.get(0), 2))
        .endsWith("; only 1 of 2 rounds; 7 writes failed; other processes used 0.9 cores");
    assertThat(TableRatios.text(rows.get(1), 2)).contains("no round has ops_s");
  }

  @Test
  void table_fails_ifEveryRowIsLeftOut() throws Exception {
    assertThat(new Table(Options.parse("--scenario=table", "--rows=peers"), results).run())
        .isFalse();
    assertThat(results.lines()).isEmpty();
  }

  @Test
  void chart_isXmlAndShowsEachRowThatHasARatio() throws Exception {
    line(1, Results.OURS, "bench", "'window':64,'ops_s':10");
    line(1, "p", "bench", "'window':64,'ops_s':80");

    String svg = TableChart.svg(List.<JsonNode>copyOf(rows("peers", 1)));

    DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(new ByteArrayInputStream(svg.getBytes(UTF_8)));
    assertThat(svg).contains("beside p, 64 in flight", ">0.13<", ">1/8<").doesNotContain("p99");
    assertThat(TableChart.svg(List.of())).contains("</svg>");
  }
}
