package org.raftactors.s3.testing;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.fixtures.Installed;
import org.raftactors.testkit.internal.ports.FreePorts;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * A SeaweedFS server with its S3 interface, on the loopback interface in a temporary folder. Until
 * it is closed, every location {@code s3://} in this JVM leads to it. For another process, call
 * {@link #configure}. A start waits for about 16 s, so let the tests of a class share a server.
 */
public final class SeaweedFs implements AutoCloseable {

  public static final String ACCESS_KEY = "test-access-key";
  public static final String SECRET_KEY = "test-secret-key";
  public static final String REGION = "us-east-1";

  /** The bucket that exists from the start. */
  public static final String BUCKET = "backups";

  private static final List<String> SERVICES = List.of("s3", "master", "volume", "filer");

  private final Path home = Files.createTempDirectory("raft-seaweedfs");
  private final List<Integer> ports = FreePorts.find(2 * SERVICES.size());
  private final AtomicInteger prefixes = new AtomicInteger();
  private final Thread atExit = new Thread(this::stop);
  private final Process process;
  private final SdkProperties properties;
  private final S3Client client;

  private SeaweedFs(Path program) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command(program)).directory(home.toFile());
    builder.environment().clear();
    builder.environment().put("HOME", home.toString());
    builder.environment().put("AWS_ACCESS_KEY_ID", ACCESS_KEY);
    builder.environment().put("AWS_SECRET_ACCESS_KEY", SECRET_KEY);
    process =
        builder.redirectErrorStream(true).redirectOutput(home.resolve("log").toFile()).start();
    properties = SdkProperties.confinedTo(endpoint(), home);
    client =
        S3Client.builder()
            .endpointOverride(URI.create(endpoint()))
            .forcePathStyle(true)
            .httpClientBuilder(Apache5HttpClient.builder().useIdleConnectionReaper(false))
            .build();
  }

  /**
   * Starts a server. Without the program the test is skipped, or fails with RAFT_REQUIRE_TOOLS=1.
   */
  public static SeaweedFs start() throws IOException {
    SeaweedFs server = new SeaweedFs(Installed.program("weed"));
    Runtime.getRuntime().addShutdownHook(server.atExit);
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .failFast(() -> !server.process.isAlive())
          .ignoreExceptionsInstanceOf(SdkException.class)
          .until(server::storesData);
      return server;
    } catch (RuntimeException e) {
      String log = Files.readString(server.home.resolve("log"));
      server.close();
      throw new AssertionError("SeaweedFS has not started:\n" + log, e);
    }
  }

  private List<String> command(Path program) {
    List<String> command = new ArrayList<>(List.of(program.toString(), "-logtostderr", "server"));
    command.addAll(List.of("-dir=" + home, "-ip=127.0.0.1", "-ip.bind=127.0.0.1"));
    command.addAll(List.of("-master.telemetry=false", "-master.peers=none"));
    command.addAll(List.of("-s3", "-s3.port.iceberg=0"));
    command.addAll(List.of("-volume.max=1000", "-volume.minFreeSpace=100MiB"));
    for (int i = 0; i < SERVICES.size(); i++) {
      command.add("-%s.port=%d".formatted(SERVICES.get(i), ports.get(2 * i)));
      command.add("-%s.port.grpc=%d".formatted(SERVICES.get(i), ports.get(2 * i + 1)));
    }
    return command;
  }

  private boolean storesData() {
    if (client.listBuckets().buckets().isEmpty()) {
      client.createBucket(it -> it.bucket(BUCKET));
    }
    // The master accepts one write at once, but holds up the second until it has warmed up.
    for (int i = 0; i < 2; i++) {
      client.putObject(it -> it.bucket(BUCKET).key("ready"), RequestBody.fromString("yes"));
    }
    return true;
  }

  /** Returns the URL of the S3 interface. */
  public String endpoint() {
    return "http://127.0.0.1:" + ports.get(0);
  }

  /** Returns a location {@code s3://bucket/prefix} that nothing has used yet. */
  public String newLocation() {
    return "s3://" + BUCKET + "/store-" + prefixes.incrementAndGet();
  }

  /** Returns a client of the SDK, to look at the server without the code under test. */
  public S3Client client() {
    return client;
  }

  /** Changes the environment variables of a process, so that its SDK reaches only this server. */
  public void configure(Map<String, String> environment) {
    environment.keySet().removeIf(name -> name.matches("AWS_.*|(?i)https?_proxy"));
    environment.put("AWS_ACCESS_KEY_ID", ACCESS_KEY);
    environment.put("AWS_SECRET_ACCESS_KEY", SECRET_KEY);
    environment.put("AWS_REGION", REGION);
    environment.put("AWS_ENDPOINT_URL", endpoint());
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("AWS_CONFIG_FILE", home.resolve("config").toString());
    environment.put("AWS_SHARED_CREDENTIALS_FILE", home.resolve("credentials").toString());
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    client.close();
    properties.close();
    stop();
  }

  private void stop() {
    process.destroyForcibly().onExit().join();
    FileTrees.delete(home);
    try {
      // SeaweedFS puts its Unix sockets into /tmp, whatever its directory is.
      for (int i = 0; i < ports.size(); i++) {
        String service = SERVICES.get(i / 2) + (i % 2 == 0 ? "" : "-grpc");
        Files.deleteIfExists(Path.of("/tmp/seaweedfs-%s-%d.sock".formatted(service, ports.get(i))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
