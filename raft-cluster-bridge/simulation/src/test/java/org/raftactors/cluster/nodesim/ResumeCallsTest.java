package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.nodesim.levels.OldHeader;
import org.raftactors.cluster.nodesim.machine.Machine;

/** Each cluster that begins with old state holds its calls until its own operator resumes them. */
@Tag("long")
class ResumeCallsTest {

  private static final ClusterChange ACCEPTED = new ClusterChange.Accepted();

  @Test
  void calls_areHeldAgain_afterEachRestoreAndRecovery() throws IOException {
    try (var cluster = new ApplicationCluster(2, Map.of()).start()) {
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
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      ApplicationScenariosTest.replaceByRestored(cluster, cluster.backup(), 1);
      assertThat(holds(join(cluster.start()))).containsExactly(true, true);
    }
    try (var cluster = new ApplicationCluster(2, Map.of()).start()) {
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
  void calls_areHeld_afterTheRestoreOfABackupOfALowerLevel() throws IOException {
    try (var cluster = new ApplicationCluster(1, Map.of()).start()) {
      byte[] old = OldHeader.withLevel(cluster.backup(), 7);
      assertThat(resume(cluster)).isEqualTo(ACCEPTED);
      assertThat(holds(cluster)).containsExactly(false);

      ApplicationScenariosTest.replaceByRestored(cluster, old, 1);

      assertHeldUntilResumed(cluster.start());
      // Release 0.8.0 knows only this note of a resumption.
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

  private static ClusterChange resume(ApplicationCluster cluster) {
    return cluster.ask(node -> node.cluster().resume());
  }

  private static List<Boolean> holds(ApplicationCluster cluster) {
    return cluster.site.serving().stream().map(at -> at.process().state().holdsCalls()).toList();
  }
}
