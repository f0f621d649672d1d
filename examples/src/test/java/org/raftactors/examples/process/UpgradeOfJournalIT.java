package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The members of a replicated journal of the last release are upgraded under load, and one goes
 * back.
 */
@Tag("release")
@Tag("upgrades")
class UpgradeOfJournalIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  private final Services services = new Services(cluster);

  @Test
  void journal_losesNoEvent_whileItIsUpgraded() throws Exception {
    Path old =
        services.script(
            "old", "target/test-classes:" + EarlierRelease.EIGHTH.classPath(), ShopMember.class);
    Path current =
        services.script("current", System.getProperty("java.class.path"), ShopMember.class);
    List<NodeProcess> members = services.start(old);
    Set<NodeProcess> upgraded = new HashSet<>();
    try (CartLoad load = new CartLoad(members)) {
      load.awaitProgress(members);
      for (int number : RollingUpgrade.BACK_BESIDE_BOTH_RELEASES) {
        NodeProcess member = members.get(number - 1);
        member.terminate();
        load.awaitProgress(members.stream().filter(NodeProcess::isAlive).toList());
        if (!upgraded.add(member)) {
          upgraded.remove(member);
        }
        member.install(upgraded.contains(member) ? current : old);
        member.start();
        members.forEach(cluster::awaitReady);
        load.awaitProgress(members);
      }
      load.stopAndCheck();
    }
    for (NodeProcess member : members) {
      cluster.awaitReady(member);
      assertThat(member.output()).doesNotContain("FAILED");
    }
  }
}
