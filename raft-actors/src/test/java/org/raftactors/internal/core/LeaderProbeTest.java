package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionSettings;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.ReadIndexRequest;
import org.raftactors.internal.core.message.ReadIndexResponse;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.support.util.Succession;

class LeaderProbeTest {

  private static final long MILLI = 1_000_000;
  private static final long PARTITION = 1;
  private static final ReplicaId LEADER = new ReplicaId(1);
  private static final List<ReplicaId> SUCCESSORS =
      Stream.of(new ReplicaId(2), new ReplicaId(3)).sorted(Succession.of(PARTITION)).toList();
  private static final ReplicaId FIRST = SUCCESSORS.get(0);
  private static final ReplicaId SECOND = SUCCESSORS.get(1);
  private static final PreVoteRequest PRE_VOTE = new PreVoteRequest(2, LogPosition.ZERO);

  private final List<RaftMessage> sent = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // Each test begins with suspectAt.
  private RaftCore core;

  private long now;
  private long roundTrip;

  private void suspectAt(ReplicaId self, boolean hasLeases) {
    String own =
        "raft-actors.partition { lease-reads = %s, read-journal-plugin-id = any, snapshot-directory"
            + " = any }";
    CoreSettings settings =
        PartitionSettings.of(
                ConfigFactory.parseString(own.formatted(hasLeases))
                    .withFallback(ConfigFactory.load()))
            .core();
    var base =
        new SnapshotBase(
            LogPosition.ZERO,
            Configuration.ofVoters(List.of(LEADER, new ReplicaId(2), new ReplicaId(3))));
    core =
        Cores.started(
            settings,
            self,
            DurableState.initial(base),
            RaftLog.empty(base),
            0,
            new SplittableRandom(1),
            0);
    core.receive(LEADER, new Heartbeat(1, 0, 1), 0);
    core.written(Objects.requireNonNull(core.nextWrite(0, 0)).number(), 0);
    core.suspectLeader(Succession.of(PARTITION), roundTrip, 0);
  }

  private List<RaftMessage> sentUntil(long millis) {
    while (core.nextDeadline() <= millis * MILLI) {
      now = Math.max(now, core.nextDeadline());
      core.tick(now);
    }
    now = millis * MILLI;
    sent.clear();
    core.takeEffects(
        effect -> {
          if (effect instanceof Effect.Send send) {
            sent.add(send.message());
          }
        });
    return sent;
  }

  @Test
  void answeredProbe_leavesTheLeaderItsElectionTimeout() {
    suspectAt(FIRST, false);
    assertThat(sentUntil(100)).contains(new ReadIndexRequest(1, 0));

    core.receive(LEADER, new ReadIndexResponse(1, 0, 0), now);

    assertThat(sentUntil(999)).isEmpty();
  }

  /** A new link with TLS takes three round trips, and the probe on it takes another. */
  @Test
  void distantLeader_hasTimeToAnswerOnANewLink() {
    roundTrip = 60 * MILLI;
    suspectAt(FIRST, false);
    assertThat(sentUntil(180)).doesNotContain(PRE_VOTE);
    assertThat(sentUntil(320)).containsExactly(new ReadIndexRequest(1, 0));

    core.receive(LEADER, new ReadIndexResponse(1, 0, 0), now);

    assertThat(sentUntil(999)).isEmpty();
  }

  @Test
  void distantLeader_isReplacedBeforeTheElectionTimeout_whenItStaysSilent() {
    roundTrip = 60 * MILLI;
    suspectAt(FIRST, false);

    assertThat(sentUntil(600)).contains(PRE_VOTE);
  }

  @Test
  void lastMessageOfADeadLeader_onlyDelaysTheCampaign() {
    suspectAt(FIRST, false);
    sentUntil(30);

    core.receive(LEADER, new Heartbeat(1, 0, 2), now);

    assertThat(sentUntil(155)).doesNotContain(PRE_VOTE);
    assertThat(sentUntil(220)).contains(PRE_VOTE);
  }

  @Test
  void pauseOfTheFollower_doesNotCountAgainstTheLeader() {
    suspectAt(FIRST, false);

    now = 800 * MILLI;

    assertThat(sentUntil(860)).doesNotContain(PRE_VOTE);
  }

  @Test
  void leaderThatIsHeardAfterItsProbes_isProtectedAgain() {
    suspectAt(FIRST, false);
    assertThat(sentUntil(150)).contains(PRE_VOTE);

    core.receive(LEADER, new Heartbeat(1, 0, 2), now);
    core.receive(SECOND, PRE_VOTE, now);

    assertThat(sentUntil(1_100)).contains(new PreVoteResponse(1, false)).doesNotContain(PRE_VOTE);
  }

  @Test
  void promiseOfALease_holdsBackTheCampaignAndThePreVote() {
    suspectAt(FIRST, true);
    assertThat(sentUntil(500)).doesNotContain(PRE_VOTE);

    core.receive(SECOND, PRE_VOTE, now);

    assertThat(sentUntil(999)).containsExactly(new PreVoteResponse(1, false));
    assertThat(sentUntil(1_020)).contains(PRE_VOTE);
  }

  @Test
  void laterOfTwoRivals_withdraws() {
    suspectAt(SECOND, false);
    assertThat(sentUntil(210)).contains(PRE_VOTE);

    core.receive(FIRST, PRE_VOTE, now);
    core.receive(FIRST, new PreVoteResponse(2, true), now);

    assertThat(core.role()).isEqualTo(Role.FOLLOWER);
  }

  /** A voter of release 0.5.0 refuses until its own election timeout. */
  @Test
  void refusedTurns_leaveTheRestToTheElectionTimeout() {
    suspectAt(FIRST, false);
    sentUntil(150);
    core.receive(SECOND, new PreVoteResponse(1, false), now);
    sentUntil(600);

    assertThat(sentUntil(999)).isEmpty();
    assertThat(sentUntil(2_000)).contains(PRE_VOTE);
    assertThat(core.hardState().term()).isOne();
  }

  @Test
  void drainedVoter_grantsPreVotesButTakesNoTurn() {
    suspectAt(FIRST, false);
    core.avoidLeading(true);
    assertThat(sentUntil(300)).doesNotContain(PRE_VOTE);

    core.receive(SECOND, PRE_VOTE, now);

    assertThat(sentUntil(999)).containsExactly(new PreVoteResponse(2, true));
  }
}
