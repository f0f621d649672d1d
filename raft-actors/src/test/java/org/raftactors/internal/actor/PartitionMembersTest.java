package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.MembersResult;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.Rejection;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;

/** Members come and go while the others work; all messages go through bytes. */
@Tag("long")
class PartitionMembersTest {

  @RegisterExtension
  static final TestSystem kit =
      new TestSystem(
          """
          pekko.actor.serialize-messages = on
          pekko.actor.no-serialization-verification-needed-class-prefix =
            ["org.apache.pekko.", "org.raftactors.internal.actor.", "org.raftactors.internal.commands.snapshot.",
             "org.raftactors.internal.actor.log.JournalWriter"]
          """);

  private static final String SNAPSHOTS =
      """
      raft-actors.partition {
        snapshot-after-entries = 50
        snapshot-growth = 0
        log-kept-entries = 5
        log-kept-bytes = 1
        log-kept-for-followers-bytes = 1
      }
      """;

  private static List<ReplicaId> ids(long... ids) {
    return LongStream.of(ids).mapToObj(ReplicaId::new).toList();
  }

  /** Commands that are proposed one after the other, while no replica is stopped. */
  private static final class Load {

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final CompletableFuture<Integer> committed;

    Load(TestPartition partition) {
      committed =
          CompletableFuture.supplyAsync(
              () -> {
                int count = 0;
                do {
                  partition.commit("c" + count++);
                } while (!stopped.get());
                return count;
              });
    }

    int stop() {
      stopped.set(true);
      return Await.done(committed);
    }
  }

  @Test
  void lostReplica_isReplaced_whileTheOthersWork() {
    TestPartition partition = TestPartition.started(kit, 3, SNAPSHOTS);
    ReplicaId lost = new ReplicaId(3);
    partition.stop(lost);
    Load load = new Load(partition);
    partition.startJoining(new ReplicaId(4));
    partition.changeMembers(ids(1, 2), ids(4));
    partition.changeMembers(ids(1, 2, 4), List.of());
    int count = load.stop();
    Await.done(
        RaftPartition.end(
            kit.system(), partition.settings(), partition.spec(lost), failure -> false));
    for (int i = 0; i < 2; i++) {
      partition.start(lost);
      TestPartition.await(() -> partition.describe(lost).removed());
      partition.stop(lost);
    }

    partition.stop(partition.awaitLeader()); // the new one counts
    partition.commit("last");
    assertThat(partition.awaitConverged()).contains("c0", "c" + (count - 1), "last");
    partition.stopAll();
  }

  @Test
  void learner_servesLinearizableReads_withAllEarlierWrites() {
    TestPartition partition = TestPartition.started(kit, 3);
    ReplicaId learner = new ReplicaId(4);
    partition.startJoining(learner);
    partition.changeMembers(ids(1, 2, 3), ids(4));
    partition.commit("first");
    assertThat(partition.answer(learner, ReadLevel.LINEARIZABLE)).contains("first");

    partition.store(learner).hold();
    partition.commit("second"); // The write does not wait for the learner.
    var read =
        CompletableFuture.supplyAsync(() -> partition.answer(learner, ReadLevel.LINEARIZABLE));
    partition.commit("third");
    assertThat(read).isNotDone();
    partition.store(learner).release();

    assertThat(Await.done(read)).contains("second");
    assertThat(partition.describe(learner).learners()).containsExactly(learner);
    ids(1, 2, 3).forEach(partition::stop);
    assertThat(partition.read(learner, ReadLevel.LINEARIZABLE)).isInstanceOf(Rejection.class);
    partition.stop(learner);
  }

  @Test
  void firstMembers_mayBeLearners() {
    TestPartition partition = new TestPartition(kit, 3, "", Ledger::new);
    for (ReplicaId id : partition.ids()) {
      ReplicaSpec all = partition.spec(id);
      partition.start(
          new ReplicaSpec(
              all.clusterId(), all.partition(), id, ids(1, 2), all.beginning(), ids(3), true));
    }
    partition.commit("a");
    assertThat(partition.awaitConverged()).contains("a");
    PartitionStatus status = partition.describe(new ReplicaId(3));
    assertThat(status.voters()).isEqualTo(ids(1, 2));
    assertThat(status.learners()).isEqualTo(ids(3));
    assertThatThrownBy(() -> partition.spec(new ReplicaId(3)).joining())
        .hasMessageContaining("r3 is in the first configuration");
    partition.stopAll();
  }

  @Test
  @DisplayName("77: a member that nobody reaches holds nothing up, and is taken back")
  void unreachableMember_doesNotVoteAndIsTakenBack() {
    TestPartition partition = TestPartition.started(kit, 3);
    partition.changeMembers(ids(1, 2, 3), ids(4));
    TestPartition.await(
        () ->
            partition.askForMembers(partition.awaitLeader(), ids(1, 2, 3, 4), List.of())
                    instanceof MembersResult.NotCaughtUp lagging
                && lagging.replica().equals(new ReplicaId(4)));
    partition.commit("a");
    partition.changeMembers(ids(1, 2, 3), List.of());
    assertThat(partition.describe(partition.awaitLeader()).lastReplica()).isEqualTo(4);
    assertThat(partition.awaitConverged()).contains("a");
    partition.stopAll();
  }

  /** Those who have left go on all the while, and must not disturb the others. */
  @Test
  void members_areReplacedOneAfterTheOther_whileLeadersCrash() {
    TestPartition partition = TestPartition.started(kit, 3, SNAPSHOTS);
    Load load = new Load(partition);
    List<ReplicaId> members = new ArrayList<>(partition.ids());
    List<ReplicaId> left = new ArrayList<>();
    for (long id = 4; id <= 7; id++) {
      ReplicaId joining = new ReplicaId(id);
      partition.startJoining(joining);
      partition.changeMembers(members, List.of(joining));
      partition.store(partition.awaitLeader()).failNextWrite(false);
      left.add(members.remove(0));
      members.add(joining);
      partition.changeMembers(members, List.of());
    }

    int count = load.stop();
    left.forEach(partition::stop);
    partition.commit("last");
    List<String> applied = partition.awaitConverged();
    assertThat(applied).endsWith("last");
    for (int i = 0; i < count; i++) {
      assertThat(applied).contains("c" + i);
    }
    assertThat(partition.describe(partition.awaitLeader()).voters()).isEqualTo(members);
    partition.stopAll();
  }

  @Test
  @DisplayName("S-14: snapshots are taken, and members change, under steady writes")
  void partition_growsAndMovesToOthers_whileItIsWritten() {
    TestPartition partition = TestPartition.started(kit, 3, SNAPSHOTS);
    partition.commit("first");
    Load load = new Load(partition);
    // From here on the log begins later: whoever joins needs a snapshot.
    TestPartition.await(
        () -> partition.describe(partition.awaitLeader()).snapshots().baseIndex() > 0);

    ids(4, 5).forEach(partition::startJoining);
    partition.changeMembers(ids(1, 2, 3), ids(4, 5));
    partition.changeMembers(ids(1, 2, 3, 4, 5), List.of());
    partition.changeMembers(ids(4, 5), List.of());

    int count = load.stop();
    ids(1, 2, 3).forEach(partition::stop);
    partition.commit("last");
    List<String> applied = partition.awaitConverged();
    assertThat(applied).startsWith("first").endsWith("last");
    for (int i = 0; i < count; i++) {
      assertThat(applied).contains("c" + i);
    }
    assertThat(partition.describe(partition.awaitLeader()).voters()).isEqualTo(ids(4, 5));
    partition.stopAll();
  }
}
