package org.raftactors.examples.process;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster of the last release with state in memory goes through a {@link RollingUpgrade}. */
@Tag("release")
@Tag("upgrades")
class UpgradeOfStateInMemoryIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  @Test
  void cluster_losesNoWriteAndNoRequestId_whileItIsUpgraded() throws Exception {
    new RollingUpgrade(cluster, "").run();
  }
}
