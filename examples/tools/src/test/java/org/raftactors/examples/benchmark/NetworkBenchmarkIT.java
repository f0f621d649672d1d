package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.examples.service.Network;
import org.raftactors.fixtures.Installed;

/** The benchmark measures each fault of the network beside etcd. Its figures say nothing here. */
@Tag("release")
@Tag("network")
class NetworkBenchmarkIT {

  @Test
  void faults_areMeasuredBesideEtcd(@TempDir Path data, @TempDir Path output) throws Exception {
    Optional<String> obstacle = Network.obstacle();
    Installed.require(obstacle.isEmpty(), obstacle.orElse(""));
    Installed.program("etcd");

    List<JsonNode> lines =
        SmallBenchmark.run(
            "--scenario service --cases forget,cut,vanish --cut 2 --accounts 20 --rounds 1",
            data,
            output);

    assertThat(lines)
        .filteredOn(line -> line.has("of"))
        .extracting(line -> line.path("of").asText() + " " + line.path("peer").asText())
        .containsExactly(
            "forget raft-actors",
            "forget etcd",
            "cut raft-actors",
            "cut etcd",
            "vanish raft-actors",
            "vanish etcd");
    assertThat(lines.get(lines.size() - 1).path("missing_cents").asLong(-1)).isZero();
  }
}
