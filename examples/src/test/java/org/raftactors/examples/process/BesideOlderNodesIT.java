package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;
import static org.raftactors.examples.process.RollingUpgrade.NEW;
import static org.raftactors.examples.process.RollingUpgrade.NEW_LEVEL;
import static org.raftactors.examples.process.RollingUpgrade.PAUSE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RequestId;

/** What is new since a release is refused, or waits, as long as a node runs that release. */
@Tag("release")
@Tag("upgrades")
class BesideOlderNodesIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  @Test
  void newStore_isRefusedByTheThirdRelease_untilItsLogIsMovedIntoRocksDb() throws Exception {
    Path old = EarlierRelease.THIRD.script();
    NodeProcess back = cluster.node(1);
    cluster.node(3).install(old);
    cluster.startAll();
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes(), 1, PAUSE)) {
      load.awaitProgress(cluster.nodes(), 10);
      back.kill();
      back.install(old);
      back.start();
      assertThat(back.awaitExit()).isNotZero();
      assertThat(back.output())
          .contains("the store has format version 3, this library reads version 2");

      back.install(NEW);
      back.javaOptions("-Draft-actors.persistence.rocksdb.store.log-form=rocksdb");
      back.start();
      cluster.awaitReady(back);
      assertThat(back.terminate()).isZero();
      back.javaOptions("");
      back.install(old);
      back.start();
      cluster.awaitReady(back);
      load.awaitProgress(cluster.nodes(), 5);
      attempts = load.stop();
    }
    System.err.println(Verdict.check(cluster, attempts, 0));
  }

  @Test
  void namedApplication_isCreatedOnlyAfterTheLastOlderNodeIsUpgraded() throws Exception {
    NodeProcess old = cluster.node(1);
    old.install(EarlierRelease.SECOND.script());
    old.start();
    awaiting("the start of " + old).until(() -> old.output().contains("listens for clients"));
    try (EmbeddedNode second = new EmbeddedNode(cluster, 2);
        EmbeddedNode third = new EmbeddedNode(cluster, 3)) {
      RaftCluster view = second.node.cluster();
      cluster.awaitReady(old);
      awaiting("the levels of the new nodes in the map")
          .ignoreExceptions()
          .until(
              () ->
                  view.nodes().toCompletableFuture().join().stream()
                          .filter(each -> each.level() == NEW_LEVEL)
                          .count()
                      == 2);
      var client = third.node.client(EmbeddedNode.NAMED);
      var outcome =
          awaiting("an answer after the start of n3")
              .until(
                  () ->
                      client
                          .propose("key", "a", Duration.ofSeconds(5))
                          .toCompletableFuture()
                          .join(),
                  each ->
                      !(each instanceof Rejection no
                          && no.cause().equals(RejectCause.NODE_NOT_STARTED)));
      assertThat(outcome)
          .isInstanceOfSatisfying(
              Rejection.class,
              no -> assertThat(no.cause()).isEqualTo(RejectCause.APPLICATION_MISSING));
      awaiting("the reason in the findings")
          .untilAsserted(
              () ->
                  assertThat(view.explain().toCompletableFuture().join().findings())
                      .anyMatch(
                          each -> each.text().contains("nodes [n1] were started without it")));
      assertThat(view.partitions().list()).hasSize(ProcessCluster.PARTITIONS);
      assertThat(view.level()).isZero();
      assertThat(old.terminate()).isZero();
      assertThat(old.output()).doesNotContain(" ERROR ");

      try (EmbeddedNode first = new EmbeddedNode(cluster, 1)) {
        assertThat(
                first
                    .node
                    .client(EmbeddedNode.NAMED)
                    .proposeOnce("key", "b", RequestId.of("b", ""), ProcessCluster.CEILING)
                    .toCompletableFuture()
                    .join())
            .isInstanceOf(ProposalResult.Committed.class);
        assertThat(first.node.cluster().level()).isEqualTo(5);
      }
    }
  }
}
