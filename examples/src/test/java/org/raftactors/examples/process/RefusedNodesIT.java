package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Nodes that must not take part say why, in one line, and end with a status that is not zero. */
@Tag("release")
@Tag("processes")
class RefusedNodesIT {

  @RegisterExtension
  final ProcessCluster cluster =
      new ProcessCluster("raft-actors.persistence.rocksdb.store.close-timeout=5s");

  @Test
  @DisplayName("78: a node that lost its disk ends, and the others go on")
  void refusedNode_endsAndTheOthersContinue() throws Exception {
    cluster.startAll();
    put("a", "1");

    NodeProcess samePort = cluster.process(1, elsewhere("port"), "same-port");
    refused(samePort, Integer.toString(cluster.port(1)));

    int freePort = FreePorts.one();
    NodeProcess sameHttpPort =
        cluster.process(1, freePort, cluster.node(1).httpPort(), elsewhere("http"), "same-http");
    refused(sameHttpPort, Integer.toString(cluster.node(1).httpPort()));

    int otherHttpPort = FreePorts.one();
    NodeProcess sameDirectory =
        cluster.process(2, freePort, otherHttpPort, cluster.dataDir(2), "same-directory");
    refused(sameDirectory, cluster.dataDir(2).toString());

    assertThat(cluster.node(3).terminate()).isZero();
    NodeProcess otherData = cluster.process(3, cluster.dataDir(2), "other-data");
    assertThat(cluster.node(2).terminate()).isZero();
    refused(otherData, "n2");
    cluster.node(2).start();
    cluster.awaitReady(cluster.node(2));

    FileTrees.deleteIfExists(cluster.dataDir(3));
    NodeProcess wiped = cluster.process(3, cluster.dataDir(3), "wiped");
    refused(wiped, "n3");

    put("b", "2");
    assertThat(cluster.read(cluster.node(2), "a").body()).isEqualTo("1");
  }

  /** Writes through the first node. An election may outlast one request. */
  private void put(String key, String value) {
    ProcessCluster.awaiting(key + " is written")
        .until(() -> cluster.client.put(cluster.node(1), key, value).status() == 200);
  }

  private Path elsewhere(String name) {
    return cluster.dataDir(1).resolveSibling("elsewhere-" + name);
  }

  private static void refused(NodeProcess node, String mentions) throws Exception {
    node.start();
    assertThat(node.awaitExit()).as("exit status").isEqualTo(1);
    assertThat(node.output().lines().filter(line -> line.startsWith("kv-node: ")))
        .as("what it says on stderr")
        .singleElement()
        .asString()
        .contains(mentions);
  }
}
