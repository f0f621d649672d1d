package org.raftactors.cluster.internal.runtime.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemCommand.NewReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.format.FormatLevel;

/** Findings for a partition whose logs name other replicas than the map of the asked node. */
class ChangedVotersTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final List<ReplicaId> R1_AND_R3 = Scene.ids(List.of(1, 3));

  private final Scene scene = new Scene(1);
  private final Scene.Node n1 = scene.node(1);
  private final Scene.Node n2 = scene.node(2);
  private final Scene.Node n3 = scene.node(3);

  private List<String> found() {
    return scene.explain(Optional.of(P1)).findings().stream().map(Finding::code).toList();
  }

  private String text() {
    return scene.explain(Optional.of(P1)).findings().get(0).text();
  }

  /** The voters r1 and r3 were settled at index 100. Then r3 has ended, and r1 is to move to r4. */
  private void beginMoveWithoutALeader() {
    scene.map = scene.map.withLevel(FormatLevel.BASE);
    scene.map =
        Planner.after(scene.map, new SystemCommand.Settled(0, P1, 100, R1_AND_R3, List.of(), 3));
    NewReplica added = new NewReplica(new NodeId("n2"), ReplicaRole.VOTER);
    scene.map =
        Planner.after(
            scene.map,
            new SystemCommand.Assign(0, P1, Optional.of(added), Optional.of(new ReplicaId(1))));
    scene.withoutLeader();
    n1.commit = 99;
    n1.applied = 99;
    n1.voters = List.of(1, 3);
    n1.outgoing = List.of(1, 2, 3);
    n2.replica = 4;
    n2.term = 0;
    n2.last = 0;
    n2.commit = 0;
    n2.applied = 0;
    n3.kind = NodeAnswer.Kind.SILENT;
  }

  @Test
  void settledVoters_count_whenNoReplicaKnowsThatTheyAreCommitted() {
    beginMoveWithoutALeader();
    n1.uncommitted = Optional.of(new ReplicaFacts.Voters(R1_AND_R3, List.of()));
    n2.kind = NodeAnswer.Kind.SILENT;
    n3.kind = NodeAnswer.Kind.TOLD;
    n3.commit = 99;
    n3.applied = 99;
    n3.uncommitted = n1.uncommitted;
    assertThat(found()).contains("electing");

    n2.kind = NodeAnswer.Kind.TOLD;
    n3.kind = NodeAnswer.Kind.SILENT;
    assertThat(text()).contains("1 of its 2 voters can vote", "n3 does not answer");

    n2.kind = NodeAnswer.Kind.SILENT;
    assertThat(text()).contains("1 of its 2 voters can vote").doesNotContain("n2");
  }

  @Test
  void newReplicaWithoutALog_isNoVoter_whenNoReplicaTellsTheVoters() {
    beginMoveWithoutALeader();

    assertThat(text()).contains("1 of its 2 voters can vote", "n3 does not answer");
  }

  @Test
  void removedReplica_isNotSilent_whenOnlyAnOlderMapListsIt() {
    n3.hasReplicas = false;
    n3.life = NodeFacts.Life.of(true, false, "", false, scene.map.version() + 1, 0, 0);
    assertThat(found()).contains("replica-silent");

    n1.voters = List.of(1, 2);
    n2.voters = List.of(1, 2);
    assertThat(found()).contains("stale-map").doesNotContain("replica-silent");

    n3.life = n1.life;
    assertThat(found()).contains("replica-silent");
  }
}
