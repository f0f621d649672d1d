package org.raftactors.cluster.scenarios.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.RealCluster;

/** Nodes that find no data, and are told that there should be some, or see it beside the store. */
@Tag("release")
@Tag("nodes")
class EmptyStartTest {

  private static final String OFF = "raft-actors.node.bootstrap = off";

  @TempDir Path directory;

  private final List<String> roster = Ports.roster("n1");
  private @Nullable RealCluster cluster;

  private RealCluster in(Path place) {
    close();
    RealCluster made = new RealCluster(place, roster);
    cluster = made;
    return made;
  }

  @AfterEach
  void close() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private String createdWithData() {
    RealCluster first = in(directory);
    first.up("n1");
    first.awaitReady();
    first.put("n1", "account", "100");
    String id = done(first.get("n1").started()).clusterId();
    first.down("n1");
    return id;
  }

  @Test
  void otherDirectory_isRefusedAndLeftAsItIs_withBootstrapOff() {
    createdWithData();
    Path moved = directory.resolve("moved");
    RealCluster.Running lost = in(moved).up("n1", OFF);
    assertThatThrownBy(() -> done(lost.started()))
        .hasMessageContaining("bootstrap = off")
        .hasMessageContaining(moved.resolve("n1").toString())
        .hasMessageContaining("not mounted");
    assertThat(moved).doesNotExist();

    RealCluster right = in(directory);
    right.up("n1", OFF);
    right.awaitReady();
    assertThat(right.read("n1", "account", ReadLevel.LINEARIZABLE)).isEqualTo("100");
  }

  @Test
  void node_joinsTheConfiguredClusterOnly() {
    String id = createdWithData();
    RealCluster.Running other = in(directory).up("n1", "raft-actors.node.cluster-id = other");
    assertThatThrownBy(() -> done(other.started()))
        .hasMessageContaining("cluster-id is other")
        .hasMessageContaining(id);
    String expected = "raft-actors.node.cluster-id = \"" + id + '"';
    RealCluster.Running lost = in(directory.resolve("moved")).up("n1", expected);
    assertThatThrownBy(() -> done(lost.started())).hasMessageContaining("cluster-id = " + id);
    RealCluster right = in(directory);
    right.up("n1", expected);
    right.awaitReady();
  }

  @Test
  void snapshotsWithoutTheirStore_areRefused() throws Exception {
    createdWithData();
    Path old = Files.move(directory.resolve("n1"), directory.resolve("elsewhere"));
    Path beside = Files.move(old.resolve("snapshots"), directory.resolve("n1-snapshots"));
    assertRefusedFor(beside);
    assertThat(directory.resolve("n1")).doesNotExist();
    Files.createDirectory(directory.resolve("n1"));
    assertRefusedFor(Files.move(beside, directory.resolve("n1/snapshots")));
  }

  private void assertRefusedFor(Path snapshots) {
    RealCluster.Running lost = in(directory).up("n1");
    assertThatThrownBy(() -> done(lost.started()))
        .hasMessageContaining(snapshots + " holds")
        .hasMessageContaining("not mounted");
  }
}
