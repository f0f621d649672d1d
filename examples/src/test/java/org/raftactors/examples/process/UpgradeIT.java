package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.examples.released.PurseNode;
import org.raftactors.internal.support.format.FormatLevel;

/**
 * All nodes of a service that records are upgraded under load, go back, and are upgraded for good.
 */
class UpgradeIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  private final Services services = new Services(cluster);

  /** The projection runs on n1, so each release continues from an offset of the other release. */
  @Tag("long")
  @Test
  void recordingService_losesNothing_whileAllItsNodesAreUpgradedAndGoBack() throws Exception {
    Path old =
        services.script(
            "old", "target/test-classes:" + EarlierRelease.EIGHTH.coreClassPath(), PurseNode.class);
    Path current =
        services.script("current", System.getProperty("java.class.path"), PurseNode.class);
    List<NodeProcess> members = services.start(old);
    int paid;
    try (PurseLoad load = new PurseLoad(members)) {
      load.awaitProgress();
      for (Path program : List.of(current, old, current)) {
        for (NodeProcess member : members) {
          member.terminate();
          member.install(program);
          member.start();
          cluster.awaitReady(member);
          load.awaitProgress();
        }
        assertThat(services.ask(members.get(0), "/level")).isEqualTo("" + RollingUpgrade.LEVEL);
      }
      String newest = "" + FormatLevel.NEWEST;
      services.ask(members.get(0), "/raise/" + newest);
      for (NodeProcess member : members) {
        awaiting("the new level").until(() -> services.ask(member, "/level"), newest::equals);
      }
      load.awaitProgress();
      paid = load.stop();
    }
    awaiting("all credits, also in the projection")
        .untilAsserted(
            () ->
                assertThat(List.of("/credits", "/changes"))
                    .map(path -> Integer.parseInt(services.ask(members.get(0), path)))
                    .containsExactly(paid, 3 * paid));
  }
}
