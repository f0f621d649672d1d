package org.raftactors.examples.process;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster of the last release with state in memory goes through a {@link RollingUpgrade}. */
@Tag("release")
@Tag("upgrades")
class UpgradeOfStateInMemoryIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  @Test
  @DisplayName("L-10: nodes of the last release work beside new ones")
  void cluster_losesNoWriteAndNoRequestId_whileItIsUpgraded() throws Exception {
    new RollingUpgrade(cluster, "").run();
  }
}
