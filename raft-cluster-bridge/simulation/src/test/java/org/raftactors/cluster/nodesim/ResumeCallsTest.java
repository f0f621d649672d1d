package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;

/** Each cluster that begins with old state holds its calls until its own operator resumes them. */
@Tag("long")
class ResumeCallsTest {

  private static final ClusterChange ACCEPTED = new ClusterChange.Accepted();

  @Test
  void calls_areHeldAgain_afterEachRestoreAndRecovery() throws IOException {
    Map<String, Object> settings = Map.of(NodeConfiguration.NEWEST_LEVEL, true);
    try (var cluster = new ApplicationCluster(2, settings).start()) {
      assertThat(holds(cluster)).containsExactly(false, false);
      for (int restore = 0; restore < 2; restore++) {
        cluster.write(cluster.any(), List.of("k0"), "a" + restore);
        ApplicationScenariosTest.replaceByRestored(cluster, cluster.backup(), 2);
        assertHeldUntilResumed(cluster.start());
      }
      for (int recovery = 0; recovery < 2; recovery++) {
        ApplicationScenariosTest.recover(cluster, cluster.site.serving().get(0));
        assertHeldUntilResumed(cluster.start());
      }
    }
  }

  @Test
  void nodeThatJoinsAfterARestoreOrARecovery_holdsItsCallsToo() throws IOException {
    Map<String, Object> settings = Map.of(NodeConfiguration.NEWEST_LEVEL, true);
    try (var cluster = new ApplicationCluster(1, settings).start()) {
      ApplicationScenariosTest.replaceByRestored(cluster, cluster.backup(), 1);
      assertThat(holds(join(cluster.start()))).containsExactly(true, true);
    }
    try (var cluster = new ApplicationCluster(2, settings).start()) {
      ApplicationScenariosTest.recover(cluster, cluster.node(1));
      assertThat(holds(join(cluster.start()))).containsExactly(true, true);
      assertHeldUntilResumed(cluster);
    }
  }

  private static ApplicationCluster join(ApplicationCluster cluster) {
    List<String> contact = List.of(cluster.site.serving().get(0).rosterEntry());
    Machine joiner = cluster.site.addMachine();
    joiner.settings().put("raft-actors.node.join", true);
    joiner.settings().put("raft-actors.node.initial-nodes", contact);
    return cluster.start();
  }

  private static void assertHeldUntilResumed(ApplicationCluster cluster) {
    assertThat(holds(cluster)).containsOnly(true);
    restart(cluster);
    assertThat(holds(cluster)).containsOnly(true);

    assertThat(resume(cluster)).isEqualTo(ACCEPTED);
    assertThat(resume(cluster)).isEqualTo(ACCEPTED);
    cluster.pass(2);
    assertThat(holds(cluster)).containsOnly(false);
    restart(cluster);
    assertThat(holds(cluster)).containsOnly(false);
  }

  @Test
  void upgradedCluster_needsNoCommand_untilItsOldBackupIsRestored() throws IOException {
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      byte[] old = cluster.backup();
      assertThat(resume(cluster)).isEqualTo(ACCEPTED);
      assertThat(cluster.any().node().cluster().level()).isLessThan(8);
      assertThat(raise(cluster)).isEqualTo(ACCEPTED);
      assertThat(holds(cluster)).containsExactly(false);

      ApplicationScenariosTest.replaceByRestored(cluster, old, 1);
      cluster.start().pass(10);

      assertHeldUntilResumed(cluster);
      assertThat(cluster.any().node().cluster().level()).isLessThan(8);

      // Release 0.8.0 knows only this note of a resumption.
      assertThat(raise(cluster)).isEqualTo(ACCEPTED);
      assertThat(resume(cluster)).isEqualTo(ACCEPTED);
      var state = cluster.any().state();
      assertThat(state.map().hasResumedCalls(state.clusterId())).isTrue();
    }
  }

  @Test
  void node_holdsItsCalls_untilItKnowsItsCluster() {
    try (var cluster = new ApplicationCluster(2, Map.of())) {
      cluster.node(1).start();
      cluster.pass(5);
      assertThat(cluster.node(1).process().state().holdsCalls()).isTrue();
      assertThat(holds(cluster.start())).containsExactly(false, false);
    }
  }

  private static void restart(ApplicationCluster cluster) {
    cluster.site.machines().forEach(Machine::kill);
    cluster.start();
  }

  private static ClusterChange raise(ApplicationCluster cluster) {
    return cluster.ask(node -> node.cluster().raiseLevel(8));
  }

  private static ClusterChange resume(ApplicationCluster cluster) {
    return cluster.ask(node -> node.cluster().resume());
  }

  private static List<Boolean> holds(ApplicationCluster cluster) {
    return cluster.site.serving().stream().map(at -> at.process().state().holdsCalls()).toList();
  }
}
