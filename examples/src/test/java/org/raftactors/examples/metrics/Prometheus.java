package org.raftactors.examples.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.fixtures.Installed;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A Prometheus server on loopback with the project's alert rules, and its tool. */
final class Prometheus implements AutoCloseable {

  static final Path FILES = Path.of("deploy", "monitoring").toAbsolutePath().normalize();

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final String address;
  private final Process process;

  Prometheus(Path directory, List<String> targets) throws IOException {
    address = "127.0.0.1:" + FreePorts.one();
    Path config =
        Files.writeString(
            directory.resolve("prometheus.yml"),
            """
            global: {scrape_interval: 1s}
            rule_files: ['%s']
            scrape_configs: [{job_name: kv, static_configs: [{targets: ['%s']}]}]
            """
                .formatted(FILES.resolve("alerts.yml"), String.join("', '", targets)));
    process =
        new ProcessBuilder(
                program("prometheus"),
                "--config.file=" + config,
                "--storage.tsdb.path=" + directory.resolve("tsdb"),
                "--web.listen-address=" + address)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("prometheus.log").toFile())
            .start();
  }

  /** Finds a program. Without it the test is skipped, or fails with RAFT_REQUIRE_TOOLS=1. */
  static String program(String name) {
    return Installed.program(name).toString();
  }

  /** Runs promtool, which has to succeed. Returns its output. */
  static String promtool(String input, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.add(0, program("promtool"));
    Process tool =
        new ProcessBuilder(command).directory(FILES.toFile()).redirectErrorStream(true).start();
    try (var in = tool.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    }
    String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(tool.waitFor()).as(output).isZero();
    return output;
  }

  static String get(String addressAndPath) throws Exception {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(URI.create("http://" + addressAndPath))
                .timeout(Duration.ofSeconds(60))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  /** The series that a query gives now. */
  JsonNode query(String query) throws Exception {
    return api("query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8)).path("result");
  }

  /** The condition of each alert, by its name. */
  Map<String, String> alerts() throws Exception {
    Map<String, String> alerts = new TreeMap<>();
    for (JsonNode rule : api("rules").at("/groups/0/rules")) {
      alerts.put(rule.path("name").asText(), rule.path("query").asText());
    }
    return alerts;
  }

  private JsonNode api(String request) throws Exception {
    return new ObjectMapper().readTree(get(address + "/api/v1/" + request)).path("data");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
