package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.raftactors.examples.process.ProcessCluster.awaiting;
import static org.raftactors.examples.process.Scripts.BIN;
import static org.raftactors.examples.process.Scripts.ROOT;
import static org.raftactors.examples.process.Scripts.nodes;
import static org.raftactors.examples.process.Scripts.run;
import static org.raftactors.examples.process.Scripts.start;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.raftactors.examples.process.Scripts.Ended;
import org.raftactors.examples.released.Released;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Runs the scripts of {@code examples/bin} as a new user does. With {@code -Dscripts.tls=true}, it
 * also runs {@code kv-cluster --tls}.
 */
@Tag("release")
@Tag("processes")
class ScriptsIT {

  private static Map<String, String> smallNodes() {
    return Map.of("JAVA_OPTS", "-Xmx256m " + SharedClasses.options());
  }

  @Test
  void scripts_showHelpAndRefuseBadLines() throws Exception {
    for (String script :
        List.of("demo", "kv", "kv-admin", "kv-node", "kv-cluster", "wallet", "billing")) {
      Ended help = run(Map.of(), script, "--help");
      assertThat(help.status()).as(help.output()).isZero();
      assertThat(help.output()).startsWith("Usage: " + script);
    }
    Ended bad = run(Map.of(), "kv-node", "--node-id", "n1", "--host", "h", "--port", "http");
    assertThat(bad.status()).isEqualTo(2);
    assertThat(bad.output()).contains("kv-node: --port is 'http', but must be a number from 1 to");
    assertThat(run(Map.of(), "kv-cluster", "--port", "x").output()).contains("a port is 'x'");
  }

  @Test
  void unknownLogLevel_isNamed() throws Exception {
    assertThat(run(Map.of("KV_LOG_LEVEL", "loud"), "kv", "--help").output())
        .contains("KV_LOG_LEVEL is 'loud'");
    assertThat(run(Map.of("KV_LOG_LEVEL", "Warning\r"), "kv", "--help").output())
        .startsWith("Usage");
  }

  @Test
  void kvNode_loadsItsClassesFromTheArchiveOfTheBuild_unlessItIsToWriteOne() throws Exception {
    assertThat(run(Map.of("JAVA_OPTS", "-Xlog:class+load"), "kv-node", "--help").output())
        .contains("kv.KvNode source: shared objects file");
    // A JVM that has such an archive refuses to write another.
    Ended own = run(Map.of("JAVA_OPTS", "-XX:ArchiveClassesAtExit=own.jsa"), "kv-node", "--help");
    assertThat(own.status()).as(own.output()).isZero();
  }

  @Test
  void badCommandLines_endWithTheReleasedExitCodes() throws Exception {
    Map<String, Integer> released = Map.of("kv-node", 2, "kv", 2, "kv-admin", 2);
    for (Map.Entry<String, Integer> each : released.entrySet()) {
      assertThat(run(Map.of(), each.getKey(), "--spoon").status())
          .as(each.getKey())
          .isEqualTo(each.getValue());
    }
  }

  @Test
  void cluster_takesEveryReleasedArgument() throws Exception {
    for (String[] arguments : Released.commandLines("kv-cluster")) {
      assertThat(run(Map.of(), "kv-cluster", arguments).status()).isZero();
    }
  }

  private static void assertSecondStartLeavesAlone(String data) throws Exception {
    Ended second = run(Map.of(), "kv-cluster", "--fresh", "--data-dir", data);
    assertThat(second.status()).isEqualTo(1);
    assertThat(second.output()).contains("is running");
    assertThat(Path.of(data, "n1")).isNotEmptyDirectory();
  }

  @Test
  void kvCluster_servesAfterAKillAndStopsAllItStarted() throws Exception {
    int port = FreePorts.findBlock(6);
    int http = port + 3;
    Path output = ROOT.resolve("cluster.out");
    String data = ROOT.resolve("my data").toString();
    Process cluster =
        start(
            output,
            smallNodes(),
            List.of(
                BIN.resolve("kv-cluster").toString(),
                "--fresh",
                "--data-dir",
                data,
                "--port",
                Integer.toString(port),
                "--http-port",
                Integer.toString(http)));
    List<ProcessHandle> nodes = List.of();
    try {
      awaiting("kv-cluster is ready")
          .until(
              () -> {
                assertThat(cluster.isAlive()).as(Files.readString(output)).isTrue();
                return Files.readString(output).contains("Ctrl-C stops all three.");
              });
      nodes = nodes(Files.readString(output));
      Map<String, String> toAll =
          Map.of(
              "KV_NODES",
              "http://127.0.0.1:%d,http://127.0.0.1:%d,http://127.0.0.1:%d"
                  .formatted(http, http + 1, http + 2));
      assertThat(run(toAll, "kv", "put", "a key", "1").status()).isZero();
      assertSecondStartLeavesAlone(data);
      nodes.get(0).destroyForcibly();
      awaiting("kv-cluster tells how to start the node again")
          .until(() -> Files.readString(output).contains("kv-node --node-id n1"));

      // Its leader may have died with it: until there is another, a request is refused (3), or
      // was on its way to the dead node and nobody knows (4). Swapped once, it is never again.
      awaiting("the surviving nodes swap")
          .until(
              () -> {
                int status = run(toAll, "kv", "cas", "a key", "1", "2").status();
                assertThat(status).isIn(0, 1, 3, 4);
                return status < 2;
              });
      assertThat(run(toAll, "kv", "get", "a key").output()).endsWith("2");
      cluster.destroy();
      assertThat(cluster.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(Files.readString(output)).contains("Stopped. The data stays in", "my\\ data/n1");
      assertThat(nodes).hasSize(3).noneMatch(ProcessHandle::isAlive);
    } finally {
      List<ProcessHandle> started = cluster.descendants().toList(); // also before it is ready
      cluster.destroyForcibly();
      started.forEach(ProcessHandle::destroyForcibly);
      nodes.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  @EnabledIfSystemProperty(
      named = "scripts.tls",
      matches = "true",
      disabledReason = "a second cluster of processes")
  void kvCluster_printsLinesThatWork_withTls() throws Exception {
    assumeTrue(
        new ProcessBuilder("bash", "-c", "command -v curl").start().waitFor() == 0, "needs curl");
    int port = FreePorts.findBlock(6);
    Path output = ROOT.resolve("tls.out");
    List<String> line = new ArrayList<>(List.of(BIN.resolve("kv-cluster").toString(), "--tls"));
    Collections.addAll(line, "--fresh", "--partitions", "1", "--data-dir", "tls data");
    Collections.addAll(line, "--port", "" + port, "--http-port", "" + (port + 3));
    Process cluster = start(output, smallNodes(), line);
    try {
      awaiting("kv-cluster is ready")
          .until(
              () -> {
                assertThat(cluster.isAlive()).as(Files.readString(output)).isTrue();
                return Files.readString(output).contains("Ctrl-C stops all three.");
              });
      String typed =
          Files.readAllLines(output).stream()
              .filter(each -> each.matches("  (curl|export) .*"))
              .map(each -> each.replace("  curl", "curl -sf --retry 5"))
              .collect(Collectors.joining("\n", "", "\n\"$0\"/kv-admin status"));
      Path answers = ROOT.resolve("typed.out");
      Process shell =
          start(answers, Map.of("no_proxy", "*"), List.of("bash", "-ec", typed, BIN.toString()));
      assertThat(shell.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(Files.readString(answers)).contains("\"version\"", "hello", "n3 at https://");
    } finally {
      List<ProcessHandle> started = cluster.descendants().toList();
      cluster.destroyForcibly();
      started.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
