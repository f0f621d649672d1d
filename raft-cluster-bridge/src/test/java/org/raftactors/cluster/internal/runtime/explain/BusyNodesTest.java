package org.raftactors.cluster.internal.runtime.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.runtime.explain.NodeAnswer.Kind;

/** What a node has not told counts against nobody. */
class BusyNodesTest {

  private final Scene scene = new Scene(2);

  private List<Finding> findings(Kind first, Kind second, Kind third) {
    scene.node(1).kind = first;
    scene.node(2).kind = second;
    scene.node(3).kind = third;
    return scene.explain(Optional.empty()).findings();
  }

  @Test
  void askingNodeWithoutItsOwnFacts_reportsOnlyThatItIsBusy() {
    assertThat(findings(Kind.BUSY, Kind.SILENT, Kind.ONLY_HEARD))
        .extracting(Finding::code)
        .containsExactly("node-busy");
  }

  @Test
  void busyFollowers_areNoLostVoters() {
    assertThat(findings(Kind.TOLD, Kind.BUSY, Kind.BUSY))
        .extracting(Finding::code)
        .containsOnly("node-busy");
  }

  @Test
  void busyMajority_mayHaveALeader() {
    scene.withoutLeader();

    assertThat(findings(Kind.TOLD, Kind.BUSY, Kind.BUSY))
        .extracting(Finding::code)
        .containsOnly("node-busy");
    assertThat(scene.explain(Optional.empty()).summary()).contains("Busy nodes may lead 2 more");
  }

  @Test
  void silentNode_isNotCalledUnheard_withoutFactsAboutItsHellos() {
    assertThat(findings(Kind.TOLD, Kind.TOLD, Kind.SILENT))
        .extracting(Finding::text)
        .anyMatch(text -> text.startsWith("n3 does not answer at host:1. It is down"));
  }
}
