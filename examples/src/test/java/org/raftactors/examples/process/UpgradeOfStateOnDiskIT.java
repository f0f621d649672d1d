package org.raftactors.examples.process;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster of each release with state on disk goes through a {@link RollingUpgrade}. */
@Tag("release")
@Tag("upgrades")
class UpgradeOfStateOnDiskIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  @Test
  void clusterOfTheThirdRelease_losesNoWriteAndNoRequestId_whileItIsUpgraded() throws Exception {
    new RollingUpgrade(cluster, EarlierRelease.THIRD, "disk")
        .run(RollingUpgrade.BACK_BESIDE_BOTH_RELEASES);
  }

  @ParameterizedTest
  @EnumSource(names = {"FOURTH", "SIXTH"})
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
