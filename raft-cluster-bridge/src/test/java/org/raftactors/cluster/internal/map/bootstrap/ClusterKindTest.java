package org.raftactors.cluster.internal.map.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.cluster.internal.support.settings.ExpectedCluster;

/** Nodes that are configured with different kinds never run in one cluster. */
class ClusterKindTest {

  private static final String SETTING = "raft-actors.node.cluster-kind";

  private final World world = new World("n1", "n2", "n3");

  private void start(String... kinds) {
    for (int i = 0; i < kinds.length; i++) {
      world.disk("n" + (i + 1)).kind = new ClusterKind(kinds[i]);
      world.up("n" + (i + 1));
    }
    world.settle();
  }

  @Test
  void foundersThatDisagree_writeNothingAndCanStartAgain() {
    start("disk", "disk", "auto");

    assertThat(world.everHeld).isEmpty();
    assertThat(world.nodes.values())
        .anySatisfy(node -> assertThat(node.refused).contains(SETTING, "\"disk\"", "\"\""));
    start("disk", "disk", "disk");
    assertThat(world.active).containsOnlyKeys("cluster-1--disk");
  }

  @Test
  void founder_refusesTheRecord_whenItsKindHasChangedSinceItsGreeting() {
    world.ids.forEach(id -> world.disk(id).kind = new ClusterKind("disk"));
    world.ids.forEach(world::up);
    world.ids.forEach(world::hello);
    while (!world.network.isEmpty()) {
      world.deliver(0);
    }
    world.written("n1");

    world.disk("n3").kind = ClusterKind.NONE;
    world.up("n3");
    world.hello("n1");
    List.copyOf(world.network).forEach(world::deliver);

    assertThat(world.node("n3").refused).contains(SETTING, "the other nodes belong to");
    assertThat(world.node("n3").writing).isNull();
  }

  @Test
  void restart_isRefusedWithAnotherKindAndAcceptedWithAuto() {
    start("disk", "disk", "disk");
    start("", "other", "auto");

    assertThat(world.node("n1").refused).contains(SETTING + " is \"\"", "created with \"disk\"");
    assertThat(world.node("n2").refused).contains(SETTING + " is \"other\"");
    assertThat(world.node("n1").started).isNull();
    assertThat(world.node("n3").started).isNotNull();
  }

  @Test
  void record_isUnreadableForEarlierReleasesOnlyWithAKind() {
    start("disk", "disk", "disk");
    assertThat(world.disk("n2").events.get(0).version()).isEqualTo(RecordEvent.WITH_KIND);

    world.ids.forEach(world::wipe);
    start("auto", "", "auto");
    assertThat(world.disk("n2").events.get(0).version()).isEqualTo(RecordEvent.VERSION);
  }

  @Test
  void joiner_refusesAClusterOfAnotherKind_whenAnEarlierReleaseHasAdmittedIt() {
    ExpectedCluster expected = new ExpectedCluster(true, true, "", new ClusterKind("disk"));
    JoinProtocol joiner =
        new JoinProtocol(new NodeIdentity("n4", List.of("n1"), 4, "s4", "/data", "", "", expected));
    joiner.start(List.of());

    assertThat(joiner.admitted(new NodeRecord("c", 4, Map.of("n1", "s1"), "")))
        .singleElement()
        .isInstanceOf(BootstrapOutput.Refuse.class);
  }
}
