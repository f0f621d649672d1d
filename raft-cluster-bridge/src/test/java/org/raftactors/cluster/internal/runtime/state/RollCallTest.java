package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;

class RollCallTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  private final NodeState state =
      new NodeState(
          NodeSettings.read(
              NodeConfigs.of(
                  "n1", List.of("n1@h1:1", "n2@h2:1", "n3@h3:1", "n4@h4:1"), Path.of("unused"))),
          ProcessEnvironment.real());

  private static List<NodeId> ids(RollCall call) {
    return call.nodes().stream().map(MappedNode::id).toList();
  }

  @Test
  void nodes_areLeftOut_ifTheyAreSilentOrHaveLeft() {
    for (int i = 0; i <= Presence.MISSED_HELLOS; i++) {
      state.presence().tick();
    }
    state.presence().heard(N2, List.of());
    state.presence().heard(N3, List.of());
    ClusterMap map = state.map().with(state.map().nodes().get(2).as(NodeStanding.GONE));

    assertThat(ids(RollCall.ofPresent(state, map))).containsExactly(N1, N2);
  }

  @Test
  void answers_arriveSinglyAndEndInTheOrderOfTheNodes_withoutTheSilentNode() {
    CompletableFuture<String> first = new CompletableFuture<>();
    Map<NodeId, CompletableFuture<String>> questions =
        Map.of(
            N1, first,
            N2, CompletableFuture.failedFuture(new TimeoutException()),
            N3, CompletableFuture.completedFuture("third"));
    List<NodeId> arrived = new ArrayList<>();

    CompletableFuture<Map<NodeId, String>> answers =
        RollCall.ofPresent(state, state.map())
            .only(node -> questions.containsKey(node.id()))
            .<String>ask(
                node -> questions.getOrDefault(node.id(), first), (node, any) -> arrived.add(node))
            .toCompletableFuture();

    assertThat(arrived).containsExactly(N3);
    assertThat(answers).isNotDone();
    first.complete("first");
    assertThat(answers.join()).containsExactly(entry(N1, "first"), entry(N3, "third"));
  }
}
