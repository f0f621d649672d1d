package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.fixtures.Await.done;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.Committed;
import org.raftactors.ForeignTokenException;
import org.raftactors.LogCompactedException;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.RaftPartition;
import org.raftactors.RaftStreams;
import org.raftactors.Token;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.commands.stream.FollowedEntry;
import org.raftactors.internal.commands.stream.FollowedPage;

/** Streams from real replicas. */
class StreamsTest {
  private static final String EAGER =
      """
      raft-actors.partition {
        snapshot-after-entries = 10
        snapshot-growth = 0
        log-kept-entries = 1
        log-kept-bytes = 1
        log-kept-for-followers-bytes = 1
      }
      """;

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static RaftStreams<String> streams(TestPartition partition, List<ReplicaId> at) {
    var replicas = at.stream().map(partition::ref).toList();
    return RaftStreams.of(PlainCodecs.TEXT, id -> replicas);
  }

  private static CompletionStage<List<String>> until(
      Source<Committed<String>, NotUsed> source, String last) {
    return source
        .mapConcat(Committed::commands)
        .takeWhile(command -> !command.equals(last), true)
        .runWith(Sink.seq(), kit.system());
  }

  @Test
  void waitingRequest_isAnswered_byTheNextEntry() {
    TestPartition partition = TestPartition.started(kit, 1);
    Optional<Token> end = Optional.of(partition.commit("a").token());
    var page =
        AskPattern.<RaftPartition.Command, FollowedPage>ask(
            partition.ref(partition.awaitLeader()),
            replyTo -> new FollowLog("one", 1, FollowLog.Kind.AWAIT, end, replyTo, false, 0),
            TestPartition.CEILING,
            kit.scheduler());
    long next = partition.commit("b").token().index();

    assertThat(done(page).entries()).extracting(FollowedEntry::index).containsExactly(next);
    partition.stopAll();
  }

  @Test
  void outcomes_areAbsent_whenNothingIsRecorded() {
    TestPartition partition = TestPartition.started(kit, 1);
    Token before = partition.commit("a").token();
    partition.commit("b");
    var replicas = List.of(partition.ref(partition.awaitLeader()));
    var streams = RaftStreams.of(PlainCodecs.TEXT, id -> replicas).withOutcomes(PlainCodecs.TEXT);

    var first = streams.after(before).runWith(Sink.head(), kit.system());

    var applied = done(first).commands().get(0);
    assertThat(applied.command()).isEqualTo("b");
    assertThat(applied.timestamp()).isEqualTo(done(first).timestamp());
    assertThat(applied.hasOutcome()).isFalse();
    assertThatThrownBy(applied::changes).hasMessageContaining("StateStore.recording");
    partition.stopAll();
  }

  @Test
  @Tag("long")
  void stream_givesWhatWasApplied_acrossCrashesOfItsOnlyReplica() {
    TestPartition partition = TestPartition.started(kit, 3);
    Token first = partition.commit("first").token();
    ReplicaId read = partition.awaitLeader();
    var live = until(streams(partition, List.of(read)).fromStart(first.partition()), "end");
    for (int i = 0; i < 40; i++) {
      if (i % 20 == 10) {
        partition.store(read).failNextWrite(i > 20);
      }
      partition.commit(i + "x".repeat(5000));
    }
    partition.commit("end");
    List<String> applied = partition.awaitConverged();
    List<String> all = applied.subList(0, applied.indexOf("end") + 1);

    assertThat(done(live)).isEqualTo(all);
    assertThat(partition.crashes()).isNotEmpty();
    for (ReplicaId id : partition.ids()) {
      assertThat(done(until(streams(partition, List.of(id)).after(first), "end")))
          .isEqualTo(all.subList(all.lastIndexOf("first") + 1, all.size()));
    }
    partition.stopAll();
  }

  @Test
  void stream_fails_withATokenOfAnotherHistory() {
    TestPartition partition = TestPartition.started(kit, 3);
    Token real = partition.commit("a").token();
    PartitionId id = real.partition();
    RaftStreams<String> streams =
        streams(partition, List.of(partition.other(partition.awaitLeader())));
    for (Token foreign :
        List.of(
            new Token(id, 1, real.term() + 1, real.index()),
            new Token(id, 1, real.term(), Long.MAX_VALUE),
            new Token(id, 1, 0, -1),
            new Token(id, 2, real.term(), real.index()),
            new Token(new PartitionId(id.value() + 1), 1, real.term(), real.index()))) {
      assertThatThrownBy(() -> done(until(streams.after(foreign), "a")))
          .rootCause()
          .isInstanceOf(ForeignTokenException.class)
          .hasMessageContaining(foreign.asText());
    }
    partition.stopAll();
  }

  @Test
  void slowStream_holdsTheLog_untilItIsCancelled() {
    TestPartition partition = TestPartition.started(kit, 1, EAGER);
    ReplicaId only = partition.awaitLeader();
    RaftStreams<String> streams = streams(partition, partition.ids());
    Token first = partition.commit("first").token();
    var slow = streams.fromStart(first.partition()).runWith(Sink.queue(), kit.system());
    assertThat(done(slow.pull()).orElseThrow().token()).isEqualTo(first);
    int count = 0;
    while (partition.describe(only).snapshots().newestIndex() < 150) {
      partition.commit("a" + count++);
    }
    for (int i = 0; i < count; i++) {
      assertThat(done(slow.pull()).orElseThrow().commands()).containsExactly("a" + i);
    }
    slow.cancel();
    Token behind = partition.commit("b").token();
    TestPartition.await(
        () -> {
          partition.commit("c");
          return partition.describe(only).snapshots().baseIndex() > behind.index();
        });

    assertThatThrownBy(() -> done(until(streams.after(behind), "c")))
        .rootCause()
        .isInstanceOfSatisfying(
            LogCompactedException.class,
            gap -> assertThat(gap.earliest().index()).isGreaterThan(behind.index()));
    partition.stopAll();
  }

  @Test
  void stream_leavesOutEarlierWrites_fromNow() {
    TestPartition partition = TestPartition.started(kit, 1);
    PartitionId id = partition.commit("old").token().partition();
    var seen = until(streams(partition, partition.ids()).fromNow(id), "new").toCompletableFuture();
    TestPartition.await(
        () -> {
          partition.commit("new");
          return seen.isDone();
        });
    assertThat(done(seen)).containsExactly("new");
    partition.stopAll();
  }
}
