package org.raftactors.cluster.scenarios.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.fixtures.Await;

/** A state machine that hangs stops its partition, and no other. */
@Tag("release")
@Tag("nodes")
class HungMachinesTest {

  private record Hanging(CountDownLatch gate, AtomicInteger hung)
      implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      if (command.equals("hang")) {
        hung.incrementAndGet();
        try {
          gate.await();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
      return command;
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void restore(SnapshotReader in) {
      throw new UnsupportedOperationException();
    }
  }

  @TempDir Path directory;

  private final CountDownLatch gate = new CountDownLatch(1);
  private final AtomicInteger hung = new AtomicInteger();
  private final CborCodec<String> text = CborCodec.of(String.class);
  private final RaftApplication<String, String, String> application =
      RaftApplication.of(new Codecs<>(text, text, text), partition -> new Hanging(gate, hung));

  private static String keyOf(RaftNode node, long partition) {
    int i = 0;
    while (node.partitionFor("k" + i).value() != partition) {
      i++;
    }
    return "k" + i;
  }

  /** With as many threads as the shipped settings give a machine of two processors. */
  @Test
  void hungStateMachines_leaveTheOthersAlone() {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RealCluster.Running one =
          cluster.up(
              "n1",
              application,
              "raft-actors.node.partitions = 3",
              "raft-actors.node.dispatcher.fork-join-executor.parallelism-max = 2");
      cluster.awaitReady();
      for (long partition = 1; partition <= 2; partition++) {
        var unused = one.client().propose(keyOf(one.node(), partition), "hang");
      }
      try {
        Await.done(one.client().propose(keyOf(one.node(), 1), "b", Duration.ofSeconds(2)));
        ProposalResult<String> third =
            Await.done(one.client().propose(keyOf(one.node(), 3), "c", RealCluster.LONG));
        assertThat(third).isInstanceOf(ProposalResult.Committed.class);
      } finally {
        gate.countDown();
      }
    }
  }

  /** A replica that can no longer tell its status sends no heartbeats either. */
  @Test
  void replicas_goOn_whenMoreStateMachinesHangThanALoopHasThreads() {
    int partitions = 132;
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RealCluster.Running one =
          cluster.up(
              "n1",
              application,
              "raft-actors.node { loops = 1, partitions = " + partitions + " }",
              "raft-actors.partition.apply-stall-timeout = 5m");
      cluster.awaitReady();
      try {
        for (long partition = 1; partition <= partitions; partition++) {
          var unused = one.client().propose(keyOf(one.node(), partition), "hang");
        }
        await().atMost(RealCluster.LONG).until(() -> hung.get() > 128);

        var replica = one.node().partition(new PartitionId(1)).orElseThrow();
        assertThat(StatusQuestion.ask(replica, RealCluster.LONG, one.system()))
            .succeedsWithin(RealCluster.LONG);
      } finally {
        gate.countDown();
      }
    }
  }
}
