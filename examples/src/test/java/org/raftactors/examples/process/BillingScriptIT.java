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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.process.Scripts.Ended;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Runs {@code examples/bin/billing} as the README of the examples says. */
@Tag("release")
@Tag("processes")
class BillingScriptIT {

  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void billing_namesABadSetting() throws Exception {
    var badSetting = Map.of("JAVA_OPTS", "-Dbilling.deadline=0s");

    Ended node = run(badSetting, "billing", "--node", "1", "--data-dir", "unused");

    assertThat(node.output()).contains("billing.deadline", "'0s' must be above 0");
    assertThat(node.status()).isEqualTo(1);
  }

  @Test
  void billing_chargesOnce_throughTheStepsThatItPrints() throws Exception {
    int port = FreePorts.findBlock(10);
    Path output = ROOT.resolve("billing-cluster.out");
    List<String> line = new ArrayList<>(List.of(BIN.resolve("billing").toString(), "--fresh"));
    Collections.addAll(line, "--data-dir", "billing data", "--port", "" + port);
    Collections.addAll(line, "--http-port", "" + (port + 3), "--admin-port", "" + (port + 7));
    Process cluster = start(output, Map.of("JAVA_OPTS", "-XX:TieredStopAtLevel=1"), line);
    try {
      awaiting("billing is ready")
          .until(() -> !cluster.isAlive() || Files.readString(output).contains("Ctrl-C stops"));
      List<String> steps =
          Files.readAllLines(output).stream().filter(each -> each.startsWith("  curl ")).toList();
      assertThat(steps).as(Files.readString(output)).hasSize(7);
      List<ProcessHandle> processes = nodes(Files.readString(output));

      repeatUntil(steps.get(0), "loses answers");
      repeatUntil(steps.get(1), "ACTIVE");
      repeatUntil(steps.get(2), "1800");
      repeatUntil(steps.get(3), "CHARGING");
      repeatUntil(steps.get(6), "ann/news/0 1800 paid");
      processes.get(0).destroyForcibly();
      repeatUntil(steps.get(4), "works");
      repeatUntil(steps.get(5), "\"PAID\"");
      assertThat(repeatUntil(steps.get(6), "paid")).containsOnlyOnce(" ann/news/0 ");

      cluster.destroy();
      assertThat(cluster.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(processes).hasSize(4).noneMatch(ProcessHandle::isAlive);
    } finally {
      List<ProcessHandle> started = cluster.descendants().toList();
      cluster.destroyForcibly();
      started.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** Sends what a printed line of curl would send, and returns the answer that has the text. */
  private String repeatUntil(String curl, String text) {
    String[] words = curl.strip().split(" ", -1);
    var request =
        HttpRequest.newBuilder(URI.create("http://" + words[words.length - 1]))
            .method(words[1].equals("-X") ? words[2] : "GET", BodyPublishers.noBody())
            .build();
    return awaiting(curl)
        .until(
            () -> http.send(request, BodyHandlers.ofString()).body(), body -> body.contains(text));
  }
}
