package org.raftactors.examples.process;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster with rows that are not recorded goes through a {@link RollingUpgrade} to recording. */
@Tag("release")
@Tag("upgrades")
class UpgradeOfStateOnDiskIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  @Test
  void cluster_keepsItsClientAndItsArchive_whileItIsUpgraded() throws Exception {
    new RollingUpgrade(cluster, "disk").runWithClientAndArchive();
  }
}
