package org.raftactors.examples.process;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster with rows that are not recorded goes through a {@link RollingUpgrade} to recording. */
@Tag("release")
@Tag("upgrades")
class UpgradeOfStateOnDiskIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  @ParameterizedTest
  @EnumSource(names = "SIXTH")
  void cluster_losesNoWriteAndNoRequestId_whileItIsUpgraded(EarlierRelease release)
      throws Exception {
    new RollingUpgrade(cluster, release, "disk").run(RollingUpgrade.BACK_BESIDE_ONE_RELEASE);
  }

  @ParameterizedTest
  @EnumSource(names = "EIGHTH")
  void cluster_keepsItsClientAndItsArchive_whileItIsUpgraded(EarlierRelease release)
      throws Exception {
    new RollingUpgrade(cluster, release, "disk").runWithClientAndArchive();
  }
}
