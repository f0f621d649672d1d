package org.raftactors.examples.process;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster of each release with state in memory goes through a {@link RollingUpgrade}. */
@Tag("release")
@Tag("upgrades")
class UpgradeOfStateInMemoryIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  @ParameterizedTest
  @EnumSource(names = {"FIRST", "SECOND"})
  @DisplayName("L-10: nodes of the first releases work beside new ones")
  void earlyCluster_losesNoWrite_whileItsNodesChangeTheirRelease(EarlierRelease release)
      throws Exception {
    new RollingUpgrade(cluster, release, "").run(RollingUpgrade.BACK_BESIDE_ALL);
  }

  @ParameterizedTest
  @EnumSource(names = {"THIRD", "FIFTH", "EIGHTH"})
  void cluster_losesNoWriteAndNoRequestId_whileItIsUpgraded(EarlierRelease release)
      throws Exception {
    new RollingUpgrade(cluster, release, "").run(RollingUpgrade.BACK_BESIDE_ONE_RELEASE);
  }

  @ParameterizedTest
  @EnumSource(names = "SIXTH")
  void cluster_keepsItsClientAndItsArchive_whileItIsUpgraded(EarlierRelease release)
      throws Exception {
    new RollingUpgrade(cluster, release, "").runWithClientAndArchive();
  }
}
