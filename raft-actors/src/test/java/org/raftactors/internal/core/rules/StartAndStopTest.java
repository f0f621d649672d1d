package org.raftactors.internal.core.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.Cores;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.Proposal;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.Refusal;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.StateDigest;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.PendingWrite;
import org.raftactors.internal.core.write.Written;

/**
 * A core refuses to start from what does not fit together, and to pass over a message that it has
 * no handler for. It does nothing after it stopped.
 */
class StartAndStopTest {

  private static final long MILLI = 1_000_000;
  private static final long STALL = 1_000 * MILLI;
  private static final ReplicaId R1 = new ReplicaId(1);
  private static final ReplicaId R2 = new ReplicaId(2);
  private static final SnapshotBase ALONE = base(Configuration.ofVoters(List.of(R1)));
  private static final SnapshotBase TWO = base(Configuration.ofVoters(List.of(R1, R2)));
  private static final CoreSettings SETTINGS =
      new CoreSettings(
          100 * MILLI,
          200 * MILLI,
          10 * MILLI,
          STALL,
          1 << 20,
          1 << 20,
          64,
          1 << 20,
          1024,
          1 << 20,
          1 << 20,
          1 << 20,
          1 << 20,
          100,
          1,
          Long.MAX_VALUE,
          0,
          1_000_000_000);

  private final List<Effect> effects = new ArrayList<>();

  private static SnapshotBase base(Configuration configuration) {
    return SnapshotBase.initial(configuration);
  }

  /** Three entries of term 1, none of which is known to be committed. */
  private static Written event(SnapshotBase base) {
    List<LogEntry> entries = new ArrayList<>();
    for (int index = 1; index <= 3; index++) {
      entries.add(new LogEntry(index, 1, 0, EntryKind.COMMAND, Payload.of(new byte[1])));
    }
    return new Written(new HardState(1, R1), base, LogPosition.ZERO, entries, 0);
  }

  private static RaftLog log(SnapshotBase base) {
    RaftLog log = RaftLog.empty(base);
    event(base).replayInto(log, 1 << 20);
    return log;
  }

  private static RaftCore core(SnapshotBase durable, RaftLog log, long stateMachineIndex) {
    DurableState state = DurableState.initial(durable).after(event(durable), 1);
    return Cores.started(SETTINGS, R1, state, log, stateMachineIndex, new SplittableRandom(1), 0);
  }

  private List<Effect> effects(RaftCore core) {
    effects.clear();
    core.takeEffects(effects::add);
    return List.copyOf(effects);
  }

  @Test
  void start_isRefused_whenJournalAndLogDiffer() {
    assertThatThrownBy(() -> core(ALONE, RaftLog.empty(ALONE), 0))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContainingAll("journal ends at 3/1", "the log at 0/0");
    assertThatThrownBy(() -> core(ALONE, log(TWO), 0))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("journal stands on");
  }

  @Test
  void start_isRefused_whenTheStateMachineIsAheadOfTheLog() {
    DurableState state = DurableState.initial(ALONE).after(event(ALONE), 1);
    RaftCore core = new RaftCore(SETTINGS, R1, state, log(ALONE), new SplittableRandom(1), 0);
    assertThatThrownBy(() -> core.machine().started(new LogPosition(4, 1), 0, 0))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContainingAll("a state machine at 4/1", "a log that ends at 3/1");
    assertThatThrownBy(() -> core(ALONE, log(ALONE), -1))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContainingAll("a state machine at -1/0", "a log that ends at 3/1");
    assertThat(core(ALONE, log(ALONE), 3).appliedIndex()).isEqualTo(3);
  }

  @Test
  void start_doesNotRepeatWhatTheStateMachineKept() {
    RaftCore core = core(ALONE, log(ALONE), 2);
    assertThat(core.commitIndex()).isEqualTo(2);
    assertThat(core.appliedIndex()).isEqualTo(2);
    assertThat(Cores.durableIndex(core)).isEqualTo(3);
    assertThat(core.hardState()).isEqualTo(new HardState(1, R1));
    assertThat(effects(core)).noneMatch(Effect.Apply.class::isInstance);
  }

  private static long electAlone(RaftCore core) {
    long now = core.nextDeadline();
    core.tick(now);
    core.written(write(core, now).number(), now);
    return now;
  }

  private static PendingWrite write(RaftCore core, long now) {
    core.drained(now, 0);
    return Objects.requireNonNull(core.nextWrite(now, 0), "nothing to write");
  }

  @Test
  void leader_throws_whenItHearsAnotherLeaderOfItsTerm() {
    RaftCore core = core(ALONE, log(ALONE), 0);
    long now = electAlone(core);
    assertThat(core.role()).isEqualTo(Role.LEADER);
    assertThat(core.leader()).isEqualTo(R1);
    assertThat(Cores.matchIndex(core, R2)).isEqualTo(-1);
    assertThatThrownBy(() -> core.receive(R2, new Heartbeat(2, 0, 1), now))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("two leaders in term 2");
  }

  @Test
  void completion_throws_unlessItsWriteIsInFlight() {
    RaftCore core = core(ALONE, log(ALONE), 0);
    long now = electAlone(core);
    PendingWrite noOp = write(core, now);
    assertThatThrownBy(() -> core.written(noOp.number() - 1, now))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContainingAll("write " + (noOp.number() - 1) + " completed", "is in flight");
    core.written(noOp.number(), now);
    assertThat(core.commitIndex()).isEqualTo(4);
    assertThatThrownBy(() -> core.written(noOp.number(), now))
        .isInstanceOf(InvariantViolation.class);
  }

  @Test
  void failedEffect_leavesThoseBehindIt() {
    RaftCore core = core(TWO, log(TWO), 0);
    for (String waiter : List.of("a", "b", "c", "d")) {
      core.propose(new Proposal(Payload.of(new byte[1]), waiter), 0);
    }
    List<Object> answered = new ArrayList<>();
    assertThatThrownBy(
            () ->
                core.takeEffects(
                    effect -> {
                      answered.add(((Effect.RejectProposal) effect).waiter());
                      if (answered.size() == 2) {
                        throw new IllegalStateException("b");
                      }
                    }))
        .hasMessage("b");
    core.propose(new Proposal(Payload.of(new byte[1]), "e"), 0);
    effects(core).forEach(effect -> answered.add(((Effect.RejectProposal) effect).waiter()));
    assertThat(answered).isEqualTo(List.of("a", "b", "c", "d", "e"));
    assertThat(effects(core)).isEmpty();
  }

  @Test
  void message_isRefused_withoutAHandler() {
    RaftCore follower = core(TWO, log(TWO), 0);
    StateDigest forTheShell = new StateDigest(1, 3, 7);
    assertThatThrownBy(() -> follower.receive(R2, forTheShell, 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("StateDigest");
  }

  @Test
  void core_ignoresEverything_afterAFailStop() {
    RaftCore core = core(ALONE, log(ALONE), 0);
    long now = electAlone(core);
    PendingWrite noOp = write(core, now);
    core.propose(new Proposal(Payload.of(new byte[1]), "early"), now);
    effects(core);

    core.tick(now + STALL);

    assertThat(effects(core))
        .anySatisfy(
            effect ->
                assertThat(effect)
                    .isInstanceOfSatisfying(
                        Effect.FailStop.class,
                        stop -> assertThat(stop.reason()).contains("for 1000 ms")));
    assertThat(core.nextDeadline()).isEqualTo(Long.MAX_VALUE);
    core.written(noOp.number(), now + STALL);
    core.receive(R2, new Heartbeat(9, 0, 1), now + STALL);
    core.propose(new Proposal(Payload.of(new byte[1]), "late"), now + STALL);
    core.reads().read("reader", now + STALL);
    assertThat(effects(core))
        .containsExactly(
            new Effect.RejectProposal("late", Refusal.STOPPED, null),
            new Effect.RejectRead("reader", Refusal.STOPPED, null));
    assertThat(core.wantsWrite()).isFalse();
    assertThat(core.hardState().term()).isEqualTo(2);
  }
}
