package org.raftactors.cluster.internal.map.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.cluster.internal.support.settings.ExpectedCluster;

/** A founder, n1 with the store "new", is greeted by a node of an existing cluster. */
class StrangersTest {

  private static final Optional<NodeRecord> NONE = Optional.empty();
  private static final Optional<NodeRecord> OWN = record("second", "n1", "new");

  private static Optional<NodeRecord> record(String cluster, String node, String store) {
    return Optional.of(new NodeRecord(cluster, 1, Map.of(node, store), ""));
  }

  private static Optional<String> claim(
      boolean bootstrap,
      Optional<NodeRecord> mine,
      Optional<NodeRecord> theirs,
      String remembered) {
    return Strangers.claim(
        new NodeIdentity(
            "n1",
            List.of("n1"),
            1,
            "new",
            "/data",
            "",
            "",
            new ExpectedCluster(bootstrap, true, "", ClusterKind.NONE)),
        new Greeting("n1", "new", List.of("n1"), 1, mine, mine.isPresent(), true, ""),
        new Greeting("n2", "s2", List.of("n1"), 1, theirs, theirs.isPresent(), false, ""),
        Optional.of(remembered).filter(store -> !store.isEmpty()));
  }

  @Test
  void founder_stops_ifItWasAnInitialNodeOrHadJoined() {
    assertThat(claim(true, NONE, record("first", "n1", "old"), "").orElseThrow())
        .contains("cluster first with store old", "does not start");
    assertThat(claim(true, NONE, record("first", "n0", "s0"), "old").orElseThrow())
        .contains("cluster first with store old");
  }

  @Test
  void founder_goesOn_ifTheClusterKnowsNoOtherStoreOfIt() {
    assertThat(claim(true, NONE, record("first", "n0", "s0"), "")).isEmpty();
    assertThat(claim(true, NONE, NONE, "old")).isEmpty();
    assertThat(claim(true, OWN, OWN, "")).isEmpty();
  }

  @Test
  void restoredCluster_goesOn_whenANodeOfTheOldClusterReturns() {
    Optional<NodeRecord> restored =
        Optional.of(new NodeRecord("second", 1, Map.of("n1", "new"), "backup"));

    assertThat(claim(true, restored, record("first", "n1", "old"), "")).isEmpty();
  }

  @Test
  void founderWithABackup_isToldToStopTheOldCluster() {
    List<String> nodes = List.of("n1");
    Optional<String> reason =
        Strangers.claim(
            new NodeIdentity(
                "n1",
                nodes,
                1,
                "new",
                "/data",
                "b",
                "",
                new ExpectedCluster(true, true, "", ClusterKind.NONE)),
            new Greeting("n1", "new", nodes, 1, NONE, false, false, "b"),
            new Greeting("n2", "s2", nodes, 1, record("first", "n1", "old"), true, false, ""),
            Optional.empty());

    assertThat(reason.orElseThrow())
        .contains("restored backup b", "n2 still runs the old cluster first");
  }

  @Test
  void secondCluster_stops_unlessItsSettingsSayThatItExists() {
    Optional<NodeRecord> first = record("first", "n1", "old");

    assertThat(claim(true, OWN, first, "").orElseThrow()).contains("bootstrap = off");
    assertThat(claim(false, OWN, first, "")).isEmpty();
  }
}
