package org.raftactors.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.Hello;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.settings.Roster;

/** Node n1 decides whether it starts beside n2 and n3. */
class UpgradeCheckTest {

  private static final long VERSION = 5;
  private static final Optional<Boolean> EARLIER = Optional.empty();
  private static final Optional<Boolean> WAITING = Optional.of(false);
  private static final ClusterMap MAP = map();

  private final UpgradeCheck check = new UpgradeCheck(new NodeId("n1"));

  @Test
  void lowerLevel_waitsForAllMembers() {
    check.heard(hello("n2", 8, WAITING, VERSION));
    assertThat(check.waitsFor(MAP, at(7))).get().asString().contains("waits for [n3]");
    check.heard(hello("n3", 8, WAITING, VERSION));
    assertThat(check.waitsFor(MAP, at(7))).isEmpty();
  }

  @Test
  void raisedCluster_waitsForNobody() {
    assertThat(check.waitsFor(MAP, at(8))).isEmpty();
    assertThat(refusal(hello("n2", 8, EARLIER, VERSION), 8)).isEmpty();
  }

  @Test
  void replacedMember_isNotWaitedFor() {
    check.heard(hello("n2", 8, WAITING, VERSION));
    check.replaces("n3");
    assertThat(check.waitsFor(MAP, at(7))).isEmpty();
  }

  @Test
  void nodeWithAnOlderMap_waitsForAnUpgradedMember() {
    check.heard(hello("n2", 8, WAITING, VERSION + 1));
    check.heard(hello("n3", 8, WAITING, VERSION));
    assertThat(check.waitsFor(MAP, at(7))).get().asString().contains("n2 has a newer map");
    check.heard(hello("n2", 8, Optional.of(true), VERSION + 1));
    assertThat(check.waitsFor(MAP, at(7))).isEmpty();
  }

  @Test
  void lastReleaseAtALowerLevel_isRefused_unlessItHasANewerMap() {
    assertThat(refusal(hello("n2", 8, EARLIER, VERSION + 1), 7)).isEmpty();
    assertThat(check.waitsFor(MAP, at(7))).get().asString().contains("[n2, n3]");
    assertThat(refusal(hello("n2", 8, EARLIER, VERSION), 7))
        .get()
        .asString()
        .contains("has level 7", "stop all nodes", "raise-level 8");
  }

  @Test
  void olderRelease_isRefusedBeforeTheUpgradeAndIgnoredAfterIt() {
    Hello old = hello("n2", 7, EARLIER, VERSION);
    assertThat(refusal(old, 7)).get().asString().contains("n2 runs a release before 0.8.0");
    check.markUpgraded();
    assertThat(refusal(old, 7)).isEmpty();
    assertThat(check.objection(old)).get().asString().contains("not listened to");
  }

  private Optional<String> refusal(Hello hello, int clusterLevel) {
    check.heard(hello);
    return check.refusal(hello, at(clusterLevel));
  }

  private static ClusterMap map() {
    List<String> nodes = List.of("n1@127.0.0.1:1", "n2@127.0.0.1:2", "n3@127.0.0.1:3");
    return ClusterMap.provisional(1, Roster.parse("nodes", nodes), new NodeId("n1"));
  }

  private static Optional<Whereabouts> at(int level) {
    return Optional.of(
        new Whereabouts(
            VERSION,
            MAP.nodes(),
            MAP.system(),
            List.of(),
            level,
            Optional.empty(),
            Optional.empty()));
  }

  private static Hello hello(String from, int level, Optional<Boolean> upgraded, long map) {
    return new Hello(
        NodeCommand.VERSION,
        "n1",
        1,
        1,
        false,
        new Greeting(from, "store of " + from, List.of(), 1, Optional.empty(), true, true, ""),
        new ClusterView(ClusterView.Standing.NONE, "", List.of(), 0),
        Optional.of(
            new StoreNews(
                "",
                List.of(),
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                0,
                0,
                upgraded)),
        Optional.empty(),
        Optional.of(map),
        level,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        Optional.empty(),
        Optional.empty());
  }
}
