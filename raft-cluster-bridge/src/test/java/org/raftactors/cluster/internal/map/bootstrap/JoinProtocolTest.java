package org.raftactors.cluster.internal.map.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.cluster.internal.support.settings.ExpectedCluster;

/** Node n4, which joins cluster c of n1, n2 and n3. */
class JoinProtocolTest {

  private static final NodeRecord CLUSTER =
      new NodeRecord("c", 4, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), "");

  /** Events that survive a crash. */
  private final List<RecordEvent> disk = new ArrayList<>();

  private JoinProtocol node = new JoinProtocol(identity("n4", "s4", ""));

  private static NodeIdentity identity(String node, String store, String cluster) {
    return new NodeIdentity(
        node,
        List.of("n1", "n2"),
        4,
        store,
        "/data",
        "",
        "",
        new ExpectedCluster(true, true, cluster, ClusterKind.NONE));
  }

  /** Starts the node with what is durable. */
  private List<BootstrapOutput> start(NodeIdentity identity) {
    node = new JoinProtocol(identity);
    return node.start(List.copyOf(disk));
  }

  private List<BootstrapOutput> start() {
    return start(identity("n4", "s4", ""));
  }

  /** Makes the one event durable that is asked for. */
  private void write(List<BootstrapOutput> outputs) {
    assertThat(outputs).singleElement().isInstanceOf(BootstrapOutput.Persist.class);
    disk.add(((BootstrapOutput.Persist) outputs.get(0)).event());
  }

  private void join() {
    start();
    write(node.admitted(CLUSTER));
    node.persisted(0);
  }

  private static void assertRuns(List<BootstrapOutput> outputs) {
    assertThat(outputs)
        .containsExactly(
            new BootstrapOutput.Start(CLUSTER, Map.of()), new BootstrapOutput.Announce());
  }

  private void assertRefused(List<BootstrapOutput> outputs, String... words) {
    assertThat(outputs)
        .singleElement()
        .isInstanceOfSatisfying(
            BootstrapOutput.Refuse.class, refuse -> assertThat(refuse.reason()).contains(words));
    assertThat(node.isActive()).isFalse();
    assertThat(node.isSeeking()).isFalse();
  }

  @Test
  void survivor_startsAgain_afterARecoveryOfChangedRanges() {
    NodeRecord recovered =
        new NodeRecord("recovered-1", 4, Map.of("n4", "s4"), "", Optional.of(List.of("c")));
    // A plan names no founders if a split or merge has changed any range.
    disk.add(new RecordEvent.Recovered(RecordEvent.WITH_MAP, "n4", recovered, List.of()));
    write(start());
    List<BootstrapOutput> firstStart = node.persisted(0);

    assertThat(firstStart).contains(new BootstrapOutput.Start(recovered, Map.of()));
    assertThat(start()).isEqualTo(firstStart);
  }

  @Test
  void replicasRun_onlyOnceTheRecordIsDurable() {
    assertThat(start()).isEmpty();
    assertThat(node.isSeeking()).isTrue();
    assertThat(node.waitsFor(0)).isNotEmpty();
    assertThat(node.greeting().record()).isEmpty();

    write(node.admitted(CLUSTER));
    assertThat(node.isActive()).isFalse();
    assertThat(node.greeting().record()).isEmpty();

    assertRuns(node.persisted(0));
    assertThat(node.isActive()).isTrue();
    assertThat(node.isSeeking()).isFalse();
    assertThat(node.waitsFor(0)).isEmpty();
    assertThat(node.greeting().record()).contains(CLUSTER);
    assertThat(node.greeting().activated()).isTrue();
  }

  @Test
  void secondAnswer_changesNothing() {
    NodeRecord other = new NodeRecord("d", 4, Map.of("n1", "t1"), "");
    start();
    write(node.admitted(CLUSTER));
    assertThat(node.admitted(CLUSTER)).isEmpty();
    assertThat(node.admitted(other)).isEmpty();
    assertRuns(node.persisted(0));
    assertThat(node.admitted(other)).isEmpty();
    assertThat(node.greeting().record()).contains(CLUSTER);
  }

  @Test
  void crashBeforeTheRecordIsDurable_letsTheNodeAskAgain() {
    start();
    assertThat(node.admitted(CLUSTER)).hasSize(1);

    assertThat(start()).isEmpty();
    assertThat(node.isSeeking()).isTrue();
    write(node.admitted(CLUSTER));
    assertRuns(node.persisted(0));
  }

  @Test
  void crashAfterIt_leavesAMember_withoutNeedOfOthers() {
    start();
    write(node.admitted(CLUSTER));

    assertRuns(start());
    assertThat(node.isActive()).isTrue();
    assertThat(node.isSeeking()).isFalse();
  }

  @Test
  void nodeThatHasLeft_neverRunsAgain() {
    join();
    List<BootstrapOutput> leaves = node.left();
    assertThat(leaves).hasSize(1);
    assertThat(node.left()).isEmpty(); // each hello of others says so

    // A crash before that is durable leaves a member, which hears it again.
    assertRuns(start());
    write(node.left());
    assertRefused(node.persisted(0), "n4 has left cluster c", "/data");

    assertRefused(start(), "n4 has left cluster c", "/data");
    assertThat(node.admitted(CLUSTER)).isEmpty();
    assertThat(node.left()).isEmpty();
  }

  @Test
  void nodeThatIsInNoCluster_cannotLeaveOne() {
    start();
    assertThat(node.left()).isEmpty();
    write(node.admitted(CLUSTER));
    assertThat(node.left()).isEmpty();
    assertRuns(node.persisted(0));
  }

  @Test
  void otherClusterThanExpected_isNotJoined() {
    start(identity("n4", "s4", "d"));
    assertRefused(node.admitted(CLUSTER), "cluster-id is d", "cluster c");
    assertThat(node.admitted(CLUSTER)).isEmpty();

    start(identity("n4", "s4", "c"));
    assertThat(node.admitted(CLUSTER)).hasSize(1);
  }

  @Test
  void recordOfAnotherNodeStoreOrCluster_isRefused() {
    join();
    assertRefused(start(identity("n5", "s4", "")), "node-id is n5", "that of node n4", "/data");
    assertRefused(start(identity("n4", "s9", "")), "s9", "store s4", "mixture of stores");
    assertRefused(start(identity("n4", "s4", "d")), "cluster-id is d", "cluster c");
    assertRuns(start(identity("n4", "s4", "c")));
  }

  @Test
  void recordOfALaterRelease_isRefused() {
    disk.add(new RecordEvent.Joined(RecordEvent.NEWEST + 1, "n4", "s4", CLUSTER));
    assertRefused(start(), "format version 7", "a later one");
  }

  /** Such a backup would be lost: the cluster has its own data. */
  @Test
  void restoredBackup_isNotTakenIntoAClusterThatExists() {
    assertRefused(start(withBackup("b", "")), "restored backup", "/data");
    assertRefused(start(withBackup("", "it is torn")), "restored backup", "/data");
  }

  private static NodeIdentity withBackup(String origin, String problem) {
    ExpectedCluster any = new ExpectedCluster(true, true, "", ClusterKind.NONE);
    return new NodeIdentity("n4", List.of("n1"), 4, "s4", "/data", origin, problem, any);
  }

  @Test
  void helloOfAnotherCluster_isOnlyReported() {
    join();
    NodeRecord other = new NodeRecord("d", 4, Map.of("n1", "t1"), "");
    assertThat(node.heard(hello(Optional.of(other)), 0))
        .singleElement()
        .isInstanceOfSatisfying(
            BootstrapOutput.Warn.class,
            warn -> assertThat(warn.text()).contains("n1 belongs to cluster d", "n4 to cluster c"));
    assertThat(node.heard(hello(Optional.of(CLUSTER)), 0)).isEmpty();
    assertThat(node.heard(hello(Optional.empty()), 0)).isEmpty();
    assertThat(node.isActive()).isTrue();
  }

  private static Greeting hello(Optional<NodeRecord> record) {
    return new Greeting("n1", "s1", List.of("n1"), 4, record, record.isPresent(), false, "");
  }
}
