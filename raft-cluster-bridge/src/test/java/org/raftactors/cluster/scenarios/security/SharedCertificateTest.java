package org.raftactors.cluster.scenarios.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.security.SecurityStatus;
import org.raftactors.internal.support.security.TestCa;

/** All nodes have the same certificate, which names no id. */
@Tag("release")
@Tag("nodes")
class SharedCertificateTest {

  private static final List<String> FOUNDERS = List.of("n1", "n2");
  private static final String JOINS = "raft-actors.node.join = on";

  private final TestCa ca = TestCa.validNow();
  private final Path files;
  private final BigInteger first;
  private final RealCluster cluster;

  SharedCertificateTest(@TempDir Path directory) throws Exception {
    files = Files.createDirectory(directory.resolve("tls"));
    first = ca.share(files, 10);
    Files.writeString(files.resolve("crl"), ca.revoke());
    cluster = new RealCluster(directory, "n1", "n2", "new");
  }

  private static String tls(Path files) {
    return """
    pekko.remote.artery.transport = tls-tcp
    pekko.remote.artery.ssl.ssl-engine-provider = "org.raftactors.cluster.internal.node.RemotingTls"
    raft-actors.security.tls {
      certificate = "%1$s/certificate", key = "%1$s/key", ca = "%1$s/ca", crl = "%1$s/crl"
    }
    """
        .formatted(files);
  }

  @BeforeEach
  void start() {
    FOUNDERS.forEach(id -> cluster.founder(id, FOUNDERS, tls(files)));
    cluster.put("n1", "a", "1");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private SecurityStatus status(String id) {
    return NodeSecurity.get(cluster.get(id).system()).status();
  }

  @Test
  void nodeWithANewId_joins() {
    done(cluster.up("new", JOINS, cluster.nodes(FOUNDERS), tls(files)).started());

    assertThat(cluster.read("new", "a", ReadLevel.LINEARIZABLE)).isEqualTo("1");
    assertThat(List.of("n1", "n2", "new")).flatMap(id -> status(id).refusals()).isEmpty();
  }

  @Test
  void sharedCertificateOfAnotherCa_isRefused(@TempDir Path foreign) throws Exception {
    TestCa other = TestCa.validNow();
    other.share(foreign, 10);
    Files.writeString(foreign.resolve("crl"), other.revoke());
    // It trusts the cluster, so that the refusal is the cluster's.
    Files.writeString(
        foreign.resolve("ca"),
        Files.readString(foreign.resolve("ca")) + Files.readString(files.resolve("ca")));

    var joiner = cluster.up("new", JOINS, cluster.nodes(List.of("n1")), tls(foreign));

    await()
        .atMost(LONG)
        .until(
            () -> status("n1").refusals().stream().anyMatch(it -> it.reason().equals("foreign")));
    assertThat(joiner.started()).isNotCompleted();
    assertThat(mapOf(cluster.get("n1").node()).nodes()).hasSize(2);
  }

  @Test
  void certificate_isReplacedAndRevoked_whileAClientWrites() throws Exception {
    AtomicBoolean writing = new AtomicBoolean(true);
    AtomicInteger written = new AtomicInteger();
    var load =
        CompletableFuture.runAsync(
            () -> {
              while (writing.get()) {
                cluster.put("n2", "a", "" + written.incrementAndGet());
              }
            },
            task -> new Thread(task).start());
    try {
      Instant expiry = status("n1").certificateExpiry().orElseThrow();
      ca.share(files, 20);
      for (String id : FOUNDERS) {
        await()
            .atMost(LONG)
            .until(() -> status(id).certificateExpiry().orElseThrow().isAfter(expiry));
      }

      Files.writeString(files.resolve("crl"), ca.revoke(first));
      // The connections that were opened with the first certificate end.
      await()
          .atMost(LONG)
          .until(
              () ->
                  FOUNDERS.stream()
                      .flatMap(id -> status(id).refusals().stream())
                      .anyMatch(it -> it.reason().equals("revoked")));
      int before = written.get();
      await().atMost(LONG).until(() -> written.get() > before + 20);
    } finally {
      writing.set(false);
    }

    done(load);
    for (String id : FOUNDERS) {
      assertThat(cluster.read(id, "a", ReadLevel.LINEARIZABLE)).isEqualTo("" + written.get());
      assertThat(status(id).problems()).isEmpty();
    }
  }
}
