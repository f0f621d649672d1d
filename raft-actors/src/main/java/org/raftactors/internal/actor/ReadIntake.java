package org.raftactors.internal.actor;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Role;
import org.raftactors.Token;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.ReadQueue;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.post.WatchRequest;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.raftactors.internal.support.requests.ReadInquiry;

/** Decides what becomes of a read that has just come: confirmed first, served at once, refused. */
final class ReadIntake {

  private final ReadQueue queue;
  private final CoreAnswers answers;
  private final ReplicaMonitor monitor;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final ActorSystem<?> system;
  private final MissedTime missed = new MissedTime();

  ReadIntake(
      UnansweredRequests unanswered,
      CoreAnswers answers,
      ReplicaBlueprint<?, ?, ?> blueprint,
      ActorSystem<?> system,
      ReplicaMonitor monitor) {
    this.queue = unanswered.progress().reads();
    this.answers = answers;
    this.monitor = monitor;
    this.blueprint = blueprint;
    this.system = system;
  }

  void read(RaftCore core, Effects effects, Read read, long now) {
    if (ReadInquiry.isOne(read)) {
      boolean isRunning =
          queue.isRunning(ReadInquiry.checksumIn(read))
              && core.machine().condition(now) != MachineCondition.STALLED;
      CoreAnswers.tell(read.replyTo(), ReadInquiry.answer(isRunning));
      return;
    }
    ReadQueue.Place place = placeOf(read, now);
    // The count bounds the memory of the reads that wait behind a command that hangs.
    if (queue.isTooLongFor(place, now)
        || queue.size() >= blueprint.settings().core().maxPendingReads()) {
      monitor.rejected(RejectReason.OVERLOADED, 1);
      CoreAnswers.tell(read.replyTo(), answers.overloaded());
    } else if (read.level() instanceof ReadLevel.Stale stale && stale.token().isPresent()) {
      readAtLeast(core, read, stale.token().get(), now);
    } else if (read.level() instanceof ReadLevel.Stale
        && core.machine().condition(now) == MachineCondition.STARTING) {
      monitor.rejected(RejectReason.RESTORING, 1);
      CoreAnswers.reject(read, RejectCause.RESTORING, core.leader(), answers.afterElection());
    } else if (read.level() instanceof ReadLevel.Stale stale && WatchRequest.isIn(read.query())) {
      watch(core, effects, place, stale, now);
    } else if (read.level() instanceof ReadLevel.Stale stale) {
      core.wake(WakeCause.REQUEST, now);
      // The clock may have stood still with the process: nobody knows how old the state is.
      if (blueprint.logStore().mayPromise(system)
          && answersSoon(core, now)
          && isRecent(core, stale, now)) {
        effects.serve(place, 0, now);
      } else if (core.reads().isStaleFromRest(now)
          && core.machine().condition(now) == MachineCondition.SERVING
          && blueprint.logStore().mayPromise(system)) {
        core.reads().read(placeOf(strict(read), now), now);
      } else {
        monitor.rejected(RejectReason.UNAVAILABLE, 1);
        RejectCause cause =
            answersSoon(core, now)
                ? RejectCause.REPLICA_LAGGING
                : RejectCause.STATE_MACHINE_UNAVAILABLE;
        CoreAnswers.reject(read, cause, core.leader(), answers.afterElection());
      }
    } else if (read.level().equals(ReadLevel.LEASE) && blueprint.logStore().mayPromise(system)) {
      LogPosition leased =
          core.reads().leasedCommit(now, blueprint.environment().clock().wallClockMillis());
      if (leased != null) {
        monitor.node().count(Counter.LEASE_READS);
      }
      core.reads().read(place, leased, now);
    } else {
      core.reads().read(place, now);
    }
  }

  /**
   * A watch does not wake the replica, because any change will. A rejection only sends the client
   * to another replica, so it is not counted.
   */
  private void watch(
      RaftCore core, Effects effects, ReadQueue.Place place, ReadLevel.Stale stale, long now) {
    if (core.machine().condition(now) == MachineCondition.SERVING
        && (isRecent(core, stale, now) || core.reads().isStaleFromRest(now))) {
      effects.serve(place, 0, now);
    } else {
      CoreAnswers.reject(
          place.read(), RejectCause.REPLICA_LAGGING, core.leader(), answers.afterElection());
    }
  }

  /** Compares the two clocks, so that a suspension of the machine counts for the state's age. */
  void readClocks(long now) {
    missed.look(now, blueprint.environment().clock().wallClockMillis());
  }

  private boolean isRecent(RaftCore core, ReadLevel.Stale stale, long now) {
    readClocks(now);
    long age = core.reads().stalenessNanos(now);
    return age <= ReplicaClock.nanosOf(stale.maxLag()) - missed.since(now - age);
  }

  /**
   * A token of another partition names no entry here. A linearizable read sees all that came before
   * it, also what a parent or a merged source has applied.
   */
  private void readAtLeast(RaftCore core, Read read, Token token, long now) {
    boolean isOwn =
        token.partition().equals(blueprint.spec().partition())
            && token.generation() <= core.members().fence().generation();
    core.reads()
        .read(
            placeOf(strict(read), now),
            isOwn ? new LogPosition(token.index(), token.term()) : null,
            now);
  }

  /** A state machine that is blocked before it is far enough would still answer a stale read. */
  private static Read strict(Read read) {
    return new Read(
        read.query(),
        ReadLevel.LINEARIZABLE,
        read.resultEncoded(),
        read.replyTo(),
        read.generation(),
        read.deadline(),
        read.queueTime());
  }

  private ReadQueue.Place placeOf(Read read, long now) {
    return new ReadQueue.Place(read, blueprint.settings().core().maxQueueTime(), now);
  }

  /** A blocked state machine answers from what it has applied; the only voter's reads may wait. */
  private static boolean answersSoon(RaftCore core, long now) {
    return switch (core.machine().condition(now)) {
      case SERVING, BLOCKED -> true;
      case STARTING, MISSING, INSTALLING -> false;
      case STALLED -> core.role() == Role.LEADER && core.status().configuration().hasOneVoter();
    };
  }
}
