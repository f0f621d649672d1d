package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CallingCluster.keys;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;

/** Leaders leave a node that alone cannot reach the provider. */
@Tag("long")
class FailingCallerScenariosTest {

  @Test
  void nodeThatFailsAlone_isNamedAndGivesItsLeadershipsAway() {
    try (var cluster = new CallingCluster(3)) {
      SteeredCluster nodes = cluster.nodes;
      nodes.transfer(1, 1, "n2");
      cluster.provider =
          (node, key) -> node == nodes.node(2) ? CallingCluster.refuse() : CallingCluster.pay(key);
      List<String> keys = keys("k", 30);
      cluster.send("charge", keys);

      nodes.pass(15);
      assertThat(nodes.findings("calls-waiting"))
          .singleElement()
          .asString()
          .contains("which n2 leads");
      nodes.pass(80);

      assertThat(keys.stream().map(cluster::heard)).containsOnly("paid");
      assertThat(nodes.leaders()).doesNotContain("n2");
      assertThat(nodes.findings("calls-fail-on-node"))
          .singleElement()
          .satisfies(finding -> assertThat(finding.node()).contains(new NodeId("n2")));

      cluster.provider = (node, key) -> CallingCluster.pay(key);
      nodes.pass(660);

      assertThat(nodes.findings("calls-fail-on-node")).isEmpty();
      assertThat(nodes.leaders()).contains("n2");
    }
  }

  /** Only one partition has calls, so each new leader seems at first to fail alone. */
  @Test
  void leaders_comeToRest_whileTheProviderIsDownForEverybody() {
    try (var cluster = new CallingCluster(3)) {
      SteeredCluster nodes = cluster.nodes;
      var node = nodes.node(1).process().node();
      cluster.send(
          "charge",
          keys("k", 20).stream().filter(key -> node.partitionFor(key).value() == 1).toList());

      nodes.pass(180);
      List<Long> terms = nodes.terms();
      nodes.pass(100);

      assertThat(nodes.terms()).isEqualTo(terms);
    }
  }

  @Test
  void nodeThatFailsAlone_givesItsLeadershipsAway_afterAnOutageOfTheProvider() {
    try (var cluster = new CallingCluster(3)) {
      SteeredCluster nodes = cluster.nodes;
      var node = nodes.node(1).process().node();
      List<String> keys =
          keys("k", 20).stream().filter(key -> node.partitionFor(key).value() == 1).toList();
      String first = nodes.leaders().get(0);
      cluster.send("charge", keys);
      nodes.pass(120);
      String second = nodes.leaders().get(0);
      assertThat(second).isNotEqualTo(first);

      cluster.provider =
          (at, key) -> at.name().equals(second) ? CallingCluster.refuse() : CallingCluster.pay(key);
      nodes.pass(660);

      assertThat(keys.stream().map(cluster::heard)).containsOnly("paid");
    }
  }
}
