package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.Balances.Deposit;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** The balances on real nodes. The page src-docs/testing.md links to this class. */
@Tag("release")
@Tag("nodes")
class BalancesTest {

  static final Codecs<Deposit, String, Long> CODECS =
      Codecs.of(Deposit.class, String.class, Long.class)
          .withKeys(Deposit::account, account -> account);

  static RaftApplication<Deposit, String, Long> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Balances()));
  }

  @Test
  void balance_survivesTheLossOfItsLeader() {
    try (TestCluster cluster = TestCluster.builderPerSystem(BalancesTest::application).start()) {
      var client = cluster.remote().mainClient(CODECS);
      var id = RequestId.of("order-17", "deposit 12");
      cluster.await(client.proposeOnce(new Deposit("alice", 12), id)).resultOrThrow();
      NodeId leader = cluster.leaderOf("alice");

      cluster.kill(leader);

      assertThat(cluster.leaderOf("alice")).isNotEqualTo(leader);
      var read = cluster.await(client.read("alice", ReadLevel.LINEARIZABLE));
      assertThat(read.resultOrThrow()).isEqualTo(12);
    }
  }

  /** A later build of the balances, which takes a fee of 1 for each deposit. */
  private static final class BalancesWithFee implements DiskMachine<Deposit, String, Long> {
    @Override
    public Long apply(ApplyContext context, Deposit deposit, DiskState state) {
      return new Balances()
          .apply(context, new Deposit(deposit.account(), deposit.amount() - 1), state);
    }

    @Override
    public Long query(String account, DiskState state) {
      return new Balances().query(account, state);
    }
  }

  @Test
  @SuppressWarnings("NullAway") // The reference always holds a build.
  void newFee_leavesEarlierDepositsAlone() {
    var build = new AtomicReference<DiskMachine<Deposit, String, Long>>(new Balances());
    var builder =
        TestCluster.builderPerSystem(
            system -> RaftApplication.of(CODECS, StateStore.get(system).recording(build.get())));
    try (TestCluster cluster = builder.start()) {
      var client = cluster.remote().mainClient(CODECS);
      var deposit = new Deposit("alice", 100);
      cluster.await(client.proposeOnce(deposit, RequestId.of("1", "deposit 100"))).resultOrThrow();

      build.set(new BalancesWithFee());
      for (NodeId node : cluster.nodes()) {
        cluster.restart(node);
        cluster.awaitReady();
      }

      var second = cluster.await(client.proposeOnce(deposit, RequestId.of("2", "deposit 100")));
      assertThat(second.resultOrThrow()).isEqualTo(199);
    }
  }

  @Test
  void balancesOfTwoApplications_areReadFromAStoppedNode(@TempDir Path scratch) throws IOException {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(BalancesTest::application)
            .namedPerSystem(system -> List.of(points(system)))
            .nodes(1)
            .start()) {
      NodeId node = cluster.leaderOf("alice");
      var points = points(cluster.system(node));
      cluster.leaderOf(points, "alice");
      var client = cluster.client(node, application(cluster.system(node)));
      cluster.await(client.propose(new Deposit("alice", 5))).resultOrThrow();
      cluster.await(cluster.client(node, points).propose(new Deposit("alice", 7))).resultOrThrow();
      cluster.stop(node);

      assertThat(lastBalance(cluster.directory(node), "alice", scratch)).isEqualTo(5);
      try (NodeData data = NodeData.open(cluster.directory(node));
          StateStore store = StateStore.temporary(scratch)) {
        ReplicaData replica = data.replica(data.partitionOf(points, "alice").orElseThrow());
        var factory = store.recording(new Balances());
        try (var state =
            replica.asOfUncommitted(replica.last().index(), CODECS.command(), factory)) {
          assertThat(state.query("alice")).isEqualTo(7);
        }
      }
      assertThat(scratch).isEmptyDirectory();
    }
  }

  private static NamedApplication<Deposit, String, Long> points(ActorSystem<?> system) {
    return NamedApplication.of("points", 3, application(system));
  }

  private static long lastBalance(Path directory, String account, Path scratch) throws IOException {
    try (NodeData data = NodeData.open(directory);
        StateStore store = StateStore.temporary(scratch)) {
      ReplicaData replica = data.replica(data.partitionOf(account));
      var factory = store.recording(new Balances());
      try (var state = replica.asOfUncommitted(replica.last().index(), CODECS.command(), factory)) {
        return state.query(account);
      }
    }
  }
}
