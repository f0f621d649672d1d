package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;
import static org.raftactors.examples.process.Scripts.BIN;
import static org.raftactors.examples.process.Scripts.ROOT;
import static org.raftactors.examples.process.Scripts.nodes;
import static org.raftactors.examples.process.Scripts.run;
import static org.raftactors.examples.process.Scripts.start;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.admin.internal.auth.LocalToken;
import org.raftactors.examples.process.Scripts.Ended;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Runs {@code examples/bin/wallet} as the README says. */
@Tag("long")
class WalletScriptIT {

  @Test
  void wallet_endsItsProcess_whenItsApplicationCannotBeMade() throws Exception {
    var badSetting = Map.of("JAVA_OPTS", "-Draft-actors.state.cache-size=much");
    String port = "" + FreePorts.findBlock(3);

    Ended node = run(badSetting, "wallet", "--node", "1", "--data-dir", "unused", "--port", port);

    assertThat(node.output()).contains("raft-actors.state.cache-size", "much");
    assertThat(node.status()).as(node.output()).isEqualTo(1);
  }

  @Test
  void wallet_keepsATransfer_throughTheStepsThatItPrints() throws Exception {
    int port = FreePorts.findBlock(9);
    Path output = ROOT.resolve("wallet-cluster.out");
    List<String> line = new ArrayList<>(List.of(BIN.resolve("wallet").toString(), "--fresh"));
    Collections.addAll(line, "--data-dir", "wallet data", "--port", "" + port);
    Collections.addAll(line, "--http-port", "" + (port + 3), "--admin-port", "" + (port + 6));
    Process cluster = start(output, Map.of("JAVA_OPTS", "-XX:TieredStopAtLevel=1"), line);
    try {
      awaiting("the wallet is ready")
          .until(() -> !cluster.isAlive() || Files.readString(output).contains("Ctrl-C stops"));
      List<String> steps =
          Files.readAllLines(output).stream().filter(each -> each.startsWith("  curl ")).toList();
      assertThat(steps).as(Files.readString(output)).hasSize(4);
      List<ProcessHandle> nodes = nodes(Files.readString(output));

      assertLinkOpensTheStatusPage(Files.readString(output), port + 6);
      repeatUntilAnswered(steps.get(0), "balance 100");
      repeatUntilAnswered(steps.get(1), "balance 5");
      repeatUntilAnswered(steps.get(2), "balance 70");
      nodes.get(0).destroyForcibly();
      repeatUntilAnswered(steps.get(3), "balance 35");

      cluster.destroy();
      assertThat(cluster.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(nodes).hasSize(3).noneMatch(ProcessHandle::isAlive);
    } finally {
      List<ProcessHandle> started = cluster.descendants().toList();
      cluster.destroyForcibly();
      started.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static void assertLinkOpensTheStatusPage(String printed, int port) throws Exception {
    Path link = Path.of(URI.create(printed.replaceFirst("(?s).*(file://\\S+).*", "$1")));
    String page = "http://127.0.0.1:" + port + "/";
    String token = LocalToken.find(URI.create(page)).orElseThrow();

    assertThat(link).content().contains("url=" + page + "#token=" + token);
    assertThat(Files.getPosixFilePermissions(link))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(printed).doesNotContain(token);
    assertThat(link.resolveSibling("n1.log")).content().doesNotContain(token);
  }

  /** Sends what a printed line of curl would send. */
  private static void repeatUntilAnswered(String curl, String answer) {
    String[] words = curl.strip().split(" ", -1);
    var request = HttpRequest.newBuilder(URI.create("http://" + words[words.length - 1]));
    if (words[1].equals("-X")) {
      request.method(words[2], BodyPublishers.noBody()).headers(words[4].split(":", 2));
    }
    HttpClient http = HttpClient.newHttpClient();
    awaiting(curl)
        .until(
            () -> http.send(request.build(), BodyHandlers.ofString()).body().strip(),
            answer::equals);
  }
}
