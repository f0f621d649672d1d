package org.raftactors.testkit.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.testkit.simulation.check.FakeReplica.violated;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.log.TermRanges;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.VoteRequest;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.PendingWrite;
import org.raftactors.internal.core.write.Written;

/**
 * Two replicas that each think themselves to be the only voter: whatever should never be, can be.
 */
class SafetyTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);

  private final Requests requests = new Requests();
  private FakeReplica one = new FakeReplica(1, alone(ONE, TWO), 0);
  private FakeReplica two = new FakeReplica(2, alone(TWO, ONE), 0);
  private Safety safety = safety();
  private Written noOp = written(noOp(1, 1));

  private static Configuration alone(ReplicaId voter, ReplicaId learner) {
    return new Configuration(List.of(voter), List.of(learner));
  }

  private Safety safety() {
    return new Safety(alone(ONE, TWO), List.of(one, two), requests);
  }

  private static LogEntry noOp(long index, long term) {
    return new LogEntry(index, term, 0, EntryKind.NO_OP, Payload.EMPTY);
  }

  private static Written written(LogEntry entry) {
    return written(List.of(entry), new HardState(entry.term(), null));
  }

  private static Written written(List<LogEntry> entries, HardState hardState) {
    return new Written(
        hardState, SnapshotBase.initial(alone(TWO, ONE)), LogPosition.ZERO, entries, 0);
  }

  /** The first replica leads term 1 and has committed its no-op, honestly. */
  @BeforeEach
  void committed() {
    PendingWrite write = one.electItself(safety);
    noOp = write.event();
    safety.writing(noOp);
    one.durable().append(noOp);
    one.written(write);
    safety.stepped(one);
    assertThat(safety.highestCommitted()).isEqualTo(1);
    assertThat(one.handed()).hasSize(1);
  }

  private @Nullable Property steps(FakeReplica replica) {
    return violated(() -> safety.stepped(replica));
  }

  @Test
  void secondLeaderOfATerm_violatesElectionSafety() {
    two.electItself(safety);
    assertThat(steps(two)).isEqualTo(Property.ELECTION_SAFETY);
  }

  @Test
  void leaderWithoutCommittedEntries_violatesLeaderCompleteness() {
    two = new FakeReplica(2, alone(TWO, ONE), 5);
    two.electItself(safety);
    assertThat(steps(two)).isEqualTo(Property.LEADER_COMPLETENESS);
  }

  @Test
  void commitWithoutAMajority_violatesCommittedOnDurableQuorum() {
    one.propose(Payload.EMPTY);
    PendingWrite write = one.write();
    one.written(write); // the core believes it, but the disk does not have it
    assertThat(steps(one)).isEqualTo(Property.COMMITTED_ON_DURABLE_QUORUM);
  }

  @Test
  void otherEntryAtACommittedIndex_violatesCommittedImmutable() {
    two.core()
        .receive(ONE, new AppendRequest(9, LogPosition.ZERO, List.of(noOp(1, 9)), 1), two.now());
    assertThat(steps(two)).isEqualTo(Property.COMMITTED_IMMUTABLE);
  }

  @Test
  void fallingCommitIndex_violatesMonotonic() {
    one.replaceCore(1);
    assertThat(steps(one)).isEqualTo(Property.MONOTONIC);
  }

  @Test
  void leaderThatCutsItsLog_violatesLeaderAppendOnly() {
    one.propose(Payload.EMPTY);
    safety.stepped(one);
    one.replaceCore(0);
    one.durable().clear();
    PendingWrite noOp = one.electItself(safety);
    one.durable().append(noOp.event());
    one.written(noOp);
    assertThat(steps(one)).isEqualTo(Property.LEADER_APPEND_ONLY);
  }

  @Test
  void applyWithoutTheStateMachine_violatesStateOrder() {
    one.core().machine().applied(1, one.now());
    assertThat(steps(one)).isEqualTo(Property.STATE_ORDER);
  }

  @Test
  void otherAppliedEntry_violatesStateMachineSafety() {
    two.durable().append(written(noOp(1, 2)));
    assertThat(violated(() -> safety.applied(two, noOp(1, 2))))
        .isEqualTo(Property.STATE_MACHINE_SAFETY);
    assertThat(violated(() -> safety.applied(one, noOp(2, 1))))
        .isEqualTo(Property.STATE_MACHINE_SAFETY);
  }

  @Test
  void snapshotOfAnotherState_violatesSnapshotTruth() {
    safety.applied(one, one.handed().get(0));
    long chain = safety.chain(one);
    Configuration configuration = alone(ONE, TWO);
    SnapshotBase label = new SnapshotBase(new LogPosition(1, 1), configuration);
    SnapshotBase otherTerm = new SnapshotBase(new LogPosition(1, 2), configuration);
    SnapshotBase later = new SnapshotBase(new LogPosition(2, 1), configuration);
    SnapshotBase otherMembers = new SnapshotBase(label.position(), alone(TWO, ONE));
    assertThat(violated(() -> safety.restored(two, label, chain))).isNull();
    assertThat(violated(() -> safety.restored(two, label, chain + 1)))
        .isEqualTo(Property.SNAPSHOT_TRUTH);
    assertThat(violated(() -> safety.restored(two, otherTerm, chain)))
        .isEqualTo(Property.SNAPSHOT_TRUTH);
    assertThat(violated(() -> safety.restored(two, later, chain)))
        .isEqualTo(Property.SNAPSHOT_TRUTH);
    assertThat(violated(() -> safety.restored(two, otherMembers, chain)))
        .isEqualTo(Property.SNAPSHOT_TRUTH);
  }

  @Test
  void uncommittedBase_violatesLogBase() {
    two.log().resetTo(new SnapshotBase(new LogPosition(1, 2), alone(ONE, TWO)));
    assertThat(steps(two)).isEqualTo(Property.LOG_BASE);
    one.log().compactTo(new SnapshotBase(new LogPosition(1, 1), alone(TWO, ONE)));
    assertThat(steps(one)).isEqualTo(Property.LOG_BASE);
  }

  @Test
  void lossOfAcknowledgedEntries_violatesDurableBeforePromised() {
    two.durable().append(noOp);
    safety.promises().leaves(two, ONE, new AppendAccepted(1, 1));
    two.durable().clear();
    two.durable().append(written(List.of(), new HardState(1, null)));
    assertThat(violated(() -> safety.durable(two, noOp)))
        .isEqualTo(Property.DURABLE_BEFORE_PROMISED);
  }

  @Test
  void applyBeforeDurability_violatesStateOrder() {
    assertThat(violated(() -> safety.applied(two, noOp(1, 1)))).isEqualTo(Property.STATE_ORDER);
  }

  @Test
  void overestimatedFollower_violatesMatchIndexTruth() {
    one.core().receive(TWO, new AppendAccepted(1, 1), one.now());
    assertThat(violated(() -> safety.matched(one, two))).isEqualTo(Property.MATCH_INDEX_TRUTH);
  }

  @Test
  void lostEntry_countsOnlyForLeadersFromBeforeTheLoss() {
    one.core().receive(TWO, new AppendAccepted(1, 1), one.now());
    two.durable().append(noOp);
    two.durable().lose(noOp);
    assertThat(violated(() -> safety.matched(one, two))).isNull();

    FakeReplica later = new FakeReplica(1, alone(ONE, TWO), 2);
    assertThat(safety.mayCount(later, two, 1, 1)).isFalse();
  }

  @Test
  void lostWrite_excusesNoOtherAcknowledgedEntry() {
    Written second =
        new Written(noOp.hardState(), noOp.base(), new LogPosition(1, 1), List.of(noOp(2, 1)), 0);
    one.propose(Payload.EMPTY);
    two.durable().append(noOp);
    two.durable().append(second);
    safety.promises().leaves(two, ONE, new AppendAccepted(1, 2));
    two.durable().lose(second);
    safety.promises().lostLastWrite(two);
    assertThat(violated(() -> safety.durable(two, noOp))).isNull();

    two.durable().append(written(List.of(), noOp.hardState()));
    assertThat(violated(() -> safety.durable(two, noOp)))
        .isEqualTo(Property.DURABLE_BEFORE_PROMISED);
  }

  @Test
  void readWithoutCommittedEntries_violatesReadFloor() {
    Request read = requests.create(Request.Kind.GET, 0, 0, 0, 0, 0);
    read.arrived(1);
    assertThat(violated(() -> safety.served(two, read, 0))).isEqualTo(Property.READ_FLOOR);
    safety.applied(one, one.handed().get(0));
    assertThat(violated(() -> safety.served(one, read, 1))).isNull();
    assertThat(violated(() -> safety.served(one, read, 2))).isEqualTo(Property.READ_FLOOR);
  }

  @Test
  void promiseBeforeDurability_violatesDurableBeforePromised() {
    for (RaftMessage message :
        List.of(
            new VoteRequest(2, LogPosition.ZERO, false),
            new VoteResponse(2, true),
            new VoteResponse(2, false),
            new AppendAccepted(0, 1),
            new AppendAccepted(1, 0))) {
      assertThat(violated(() -> safety.promises().leaves(two, ONE, message)))
          .as(message.toString())
          .isEqualTo(Property.DURABLE_BEFORE_PROMISED);
    }
    assertThat(violated(() -> safety.promises().leaves(two, ONE, new AppendAccepted(0, 0))))
        .isNull();
  }

  @Test
  void acknowledgementOfAnotherLeadersEntries_violatesDurableBeforePromised() {
    two.durable().append(written(noOp(1, 2)));
    assertThat(violated(() -> safety.promises().leaves(two, ONE, new AppendAccepted(1, 1))))
        .isEqualTo(Property.DURABLE_BEFORE_PROMISED);
  }

  @Test
  void otherEndOfTheLogAfterReplay_violatesReplay() {
    TermRanges nothing = TermRanges.startingAt(LogPosition.ZERO);
    assertThat(violated(() -> safety.replayed(one, nothing, noOp))).isEqualTo(Property.REPLAY);
    TermRanges other = nothing.extend(1, 2);
    assertThat(violated(() -> safety.replayed(one, other, noOp))).isEqualTo(Property.REPLAY);
    assertThat(violated(() -> safety.replayed(one, nothing.extend(1, 1), noOp))).isNull();
  }

  @Test
  void otherEntriesThanWritten_violateReplay() {
    TermRanges terms = TermRanges.startingAt(LogPosition.ZERO).extend(1, 1);
    LogEntry later = new LogEntry(1, 1, 5, EntryKind.NO_OP, Payload.EMPTY);
    assertThat(violated(() -> safety.replayed(one, terms, written(later))))
        .isEqualTo(Property.REPLAY);
  }

  @Test
  void leaderWithoutAMajorityOfVotes_violatesElectedByQuorum() {
    safety = safety();
    one = new FakeReplica(1, alone(ONE, TWO), 0);
    Safety blind = safety();
    one.electItself(safety);
    assertThat(violated(() -> blind.stepped(one))).isEqualTo(Property.ELECTED_BY_QUORUM);
  }

  @Test
  void voteForAShorterLog_violatesElectionRestriction() {
    Safety voters =
        new Safety(Configuration.ofVoters(List.of(ONE, TWO)), List.of(one, two), requests);
    assertThat(violated(() -> voters.promises().leaves(one, TWO, new PreVoteResponse(2, true))))
        .isEqualTo(Property.ELECTION_RESTRICTION);
    PreVoteRequest asked = new PreVoteRequest(2, new LogPosition(1, 1));
    assertThat(violated(() -> voters.promises().leaves(two, ONE, asked))).isNull();
    assertThat(violated(() -> voters.promises().leaves(one, TWO, new PreVoteResponse(2, true))))
        .isNull();
  }

  @Test
  void unwantedCandidate_violatesMandateToCampaign() {
    PreVoteRequest asked = new PreVoteRequest(2, LogPosition.ZERO);
    assertThat(violated(() -> safety.promises().leaves(two, ONE, asked)))
        .isEqualTo(Property.MANDATE_TO_CAMPAIGN); // a learner
    two.core().receive(ONE, new Heartbeat(7, 0, 1), two.now());
    assertThat(steps(two)).isEqualTo(Property.MANDATE_TO_CAMPAIGN); // a term out of the blue
  }

  @Test
  void readWithoutALaterRound_violatesReadConfirmed() {
    Configuration both = Configuration.ofVoters(List.of(ONE, TWO));
    Confirmations confirmations = new Confirmations(both, 2);
    Request read = requests.create(Request.Kind.GET, 0, 0, 0, 0, 0);
    two.core().receive(ONE, new Heartbeat(1, 0, 1), two.now());
    confirmations.leaves(one, new Heartbeat(1, 0, 1), 10);
    confirmations.taken(two, ONE, new Heartbeat(1, 0, 1));
    read.asked(9, 1);
    assertThat(violated(() -> confirmations.confirmed(one, read))).isNull();
    read.asked(10, 1);
    assertThat(violated(() -> confirmations.confirmed(one, read)))
        .isEqualTo(Property.READ_CONFIRMED);
    confirmations.leaves(one, new Heartbeat(1, 0, 2), 11);
    assertThat(violated(() -> confirmations.confirmed(one, read)))
        .isEqualTo(Property.READ_CONFIRMED);
    confirmations.taken(two, ONE, new Heartbeat(1, 0, 2));
    assertThat(violated(() -> confirmations.confirmed(one, read))).isNull();
  }

  @Test
  void followerRead_staysConfirmed_inTheNextTerm() {
    Configuration both = Configuration.ofVoters(List.of(ONE, TWO));
    Confirmations confirmations = new Confirmations(both, 2);
    Request read = requests.create(Request.Kind.GET, 0, 0, 0, 0, 0);
    read.asked(5, 0);
    confirmations.leaves(one, new Heartbeat(1, 0, 1), 10);
    confirmations.leaves(one, new Heartbeat(2, 0, 1), 20); // leads again
    assertThat(violated(() -> confirmations.confirmed(two, read)))
        .isEqualTo(Property.READ_CONFIRMED);
    confirmations.leaves(one, new Heartbeat(3, 0, 1), 30);
    two.core().receive(ONE, new Heartbeat(3, 0, 1), two.now());
    confirmations.taken(two, ONE, new Heartbeat(3, 0, 1));
    confirmations.leaves(one, new Heartbeat(4, 0, 1), 40);
    assertThat(violated(() -> confirmations.confirmed(two, read))).isNull();
    read.asked(30, 0);
    assertThat(violated(() -> confirmations.confirmed(two, read)))
        .isEqualTo(Property.READ_CONFIRMED);
  }

  @Test
  void staleReadBeyondItsBound_violatesStaleness() {
    Request read = requests.create(Request.Kind.STALE_GET, 0, 0, 0, 0, 0);
    Freshness freshness = safety.freshness(TWO);
    assertThat(violated(() -> freshness.check(two, read, 1_000, 1, 10, 0)))
        .isEqualTo(Property.STALENESS);
    freshness.heard(1, 2, 1, 100); // of a leader that has committed nothing of its own
    assertThat(violated(() -> freshness.check(two, read, 1_000, 1, 110, 0)))
        .isEqualTo(Property.STALENESS);
    freshness.heard(1, 1, 0, 200);
    assertThat(violated(() -> freshness.check(two, read, 1_000, 0, 210, 0)))
        .isEqualTo(Property.STALENESS); // not applied
    assertThat(violated(() -> freshness.check(two, read, 1_000, 1, 1_200, 0))).isNull();
    assertThat(violated(() -> freshness.check(two, read, 1_000, 1, 1_201, 0)))
        .isEqualTo(Property.STALENESS);
  }

  @Test
  void leaderWithoutCommitsOfAnother_violatesStaleness() {
    Request read = requests.create(Request.Kind.STALE_GET, 0, 0, 0, 0, 0);
    Freshness freshness = safety.freshness(ONE);
    assertThat(violated(() -> freshness.check(one, read, 1_000, 1, 10, 1))).isNull();
    assertThat(violated(() -> freshness.check(one, read, 1_000, 1, 10, 2)))
        .isEqualTo(Property.STALENESS);
  }

  @Test
  void commitTimes_tellWhatWasCommittedBefore() {
    CommitTimes times = new CommitTimes();
    assertThat(times.committedBefore(100)).isZero();
    times.stepped(0, 5);
    times.stepped(2, 10);
    times.stepped(2, 15);
    times.stepped(3, 20);
    times.stepped(5, 20);
    assertThat(times.committedBefore(10)).isZero();
    assertThat(times.committedBefore(11)).isEqualTo(2);
    assertThat(times.committedBefore(20)).isEqualTo(2);
    assertThat(times.committedBefore(21)).isEqualTo(5);
  }

  @Test
  void restartedReplica_mayBeginAgain() {
    one.replaceCore(1);
    safety.restarted(one, 0);
    assertThat(steps(one)).isNull();
  }
}
