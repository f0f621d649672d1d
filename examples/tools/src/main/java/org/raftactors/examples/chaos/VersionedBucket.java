package org.raftactors.examples.chaos;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A SeaweedFS server on the loopback interface, with one bucket that keeps all versions. */
final class VersionedBucket implements AutoCloseable {

  private static final List<String> SERVICES = List.of("s3", "master", "volume", "filer");
  private static final Pattern ENTRY = Pattern.compile("(?s)<(Version|DeleteMarker)>.*?</\\1>");
  private static final Pattern KIND = Pattern.compile("segment|base|newest");

  /** The nodes sign with the keys of chaos-wallet-node. The runner does not sign its requests. */
  private static final String IDENTITIES =
      """
      {"identities": [
        {"name": "anonymous", "actions": ["Admin"]},
        {"name": "chaos", "actions": ["Admin"],
         "credentials": [{"accessKey": "chaos", "secretKey": "chaos"}]}]}
      """;

  static final int PORTS = 2 * SERVICES.size();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Path home;
  private final List<Integer> ports;
  private volatile @Nullable Process process;

  VersionedBucket(Path home, List<Integer> ports) {
    this.home = home;
    this.ports = List.copyOf(ports);
  }

  static Optional<Path> program() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, "weed").toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  void start(Waiting waiting) throws IOException, InterruptedException, Chaos.NotStarted {
    Path program =
        program()
            .orElseThrow(
                () ->
                    new Chaos.NotStarted(
                        "--workload wallet needs SeaweedFS's program 'weed' on the PATH"));
    Files.createDirectories(home);
    List<String> command = new ArrayList<>(List.of(program.toString(), "-logtostderr", "server"));
    command.addAll(List.of("-dir=" + home, "-ip=127.0.0.1", "-ip.bind=127.0.0.1"));
    command.addAll(List.of("-master.telemetry=false", "-master.peers=none"));
    command.addAll(List.of("-volume.max=1000", "-volume.minFreeSpace=100MiB"));
    command.addAll(List.of("-s3", "-s3.port.iceberg=0"));
    command.add("-s3.config=" + Files.writeString(home.resolve("identities.json"), IDENTITIES));
    for (int i = 0; i < SERVICES.size(); i++) {
      command.add("-" + SERVICES.get(i) + ".port=" + ports.get(2 * i));
      command.add("-" + SERVICES.get(i) + ".port.grpc=" + ports.get(2 * i + 1));
    }
    ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
    builder.environment().clear();
    builder.environment().put("HOME", home.toString());
    Path log = home.resolve("log");
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (!waiting.until("the bucket", this::create)) {
      throw new Chaos.NotStarted("SeaweedFS has not made a versioned bucket; see " + log);
    }
  }

  private boolean create() {
    var unused = call("PUT", "", ""); // An earlier attempt may have made the bucket.
    String enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    return call("PUT", "?versioning", enabled).isPresent();
  }

  String location() {
    return "s3://wallet/log?encryption=off&endpoint=" + endpoint();
  }

  private String endpoint() {
    return "http://127.0.0.1:" + ports.get(0);
  }

  /** Counts live objects, old versions and delete markers by kind, or nothing after a failure. */
  Map<String, Long> count() {
    Map<String, Long> counts = new TreeMap<>();
    String from = "";
    while (true) {
      String page = call("GET", "?versions" + from, "").orElse(null);
      if (page == null) {
        return Map.of();
      }
      ENTRY.matcher(page).results().forEach(entry -> count(entry.group(), counts));
      if (!field(page, "IsTruncated").equals("true")) {
        return counts;
      }
      from =
          "&key-marker="
              + field(page, "NextKeyMarker")
              + "&version-id-marker="
              + field(page, "NextVersionIdMarker");
    }
  }

  private static void count(String entry, Map<String, Long> counts) {
    Matcher known = KIND.matcher(field(entry, "Key"));
    String kind = known.find() ? known.group() : "other";
    if (entry.startsWith("<DeleteMarker>")) {
      counts.merge("markers/" + kind, 1L, Long::sum);
    } else if (field(entry, "IsLatest").equals("true")) {
      for (String part : List.of("", "/" + kind)) {
        counts.merge(Measure.OBJECTS.label() + part, 1L, Long::sum);
        counts.merge(
            Measure.BUCKET.label() + part, Long.parseLong(field(entry, "Size")), Long::sum);
      }
    } else {
      counts.merge("versions/" + kind, 1L, Long::sum);
    }
  }

  private static String field(String xml, String name) {
    Matcher field = Pattern.compile("<" + name + ">([^<]*)<").matcher(xml);
    return field.find() ? field.group(1) : "";
  }

  private Optional<String> call(String method, String query, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(endpoint() + "/wallet" + query))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(Duration.ofSeconds(30))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(reply -> Optional.of(reply.body()).filter(any -> reply.statusCode() == 200))
        .exceptionally(failure -> Optional.empty())
        .join();
  }

  @Override
  public void close() throws IOException {
    Process started = process;
    if (started == null) {
      return;
    }
    started.destroyForcibly().onExit().join();
    // SeaweedFS puts its Unix sockets into /tmp, whatever its directory is.
    for (int i = 0; i < PORTS; i++) {
      String service = SERVICES.get(i / 2) + (i % 2 == 0 ? "" : "-grpc");
      Files.deleteIfExists(Path.of("/tmp/seaweedfs-" + service + "-" + ports.get(i) + ".sock"));
    }
  }
}
