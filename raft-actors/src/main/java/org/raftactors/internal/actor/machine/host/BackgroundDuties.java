package org.raftactors.internal.actor.machine.host;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.RaftPartition;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.answering.HostAnswers;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.StoredCommands;
import org.raftactors.internal.support.monitoring.LastingProblems;

/**
 * The list of all {@linkplain BackgroundDuty background duties} of a {@link StateMachineHost},
 * which passes each event on to them in this order. Belongs to that host; nothing is durable.
 */
final class BackgroundDuties {

  /**
   * Tells the duties how far the host is.
   *
   * @param ledTerm the term in which the replica leads, and -1 while it does not
   * @param appliedTerm that of the last applied entry
   * @param logMillis the log time of that entry
   * @param range the keys that the partition has after that entry
   * @param held true if messages and calls must wait, because the replica is sealed or its state is
   *     in doubt
   */
  record HostState(
      LongSupplier ledTerm,
      LongSupplier appliedTerm,
      LongSupplier logMillis,
      Supplier<KeyRange> range,
      BooleanSupplier held) {

    boolean leads() {
      return ledTerm.getAsLong() >= 0;
    }
  }

  final HostPost post;
  final HostWatches watches;
  private final DecodingCheck decoding;

  /** An array, so that the end of a batch allocates no iterator. */
  private final BackgroundDuty[] all;

  BackgroundDuties(
      ActorContext<HostMessage> actor,
      ActorRef<RaftPartition.Command> shell,
      RecoveredStateMachine<?, ?, ?> start,
      HostTasks tasks,
      HostAnswers<?, ?> answers,
      HostState host) {
    ReplicaBlueprint<?, ?, ?> blueprint = start.blueprint();
    this.post = new HostPost(actor, shell, start, tasks, host::leads, host.held());
    this.decoding =
        new DecodingCheck(
            blueprint.spec().partition(),
            blueprint.codecs().command(),
            blueprint.environment().decoding(),
            LastingProblems.get(actor.getSystem()),
            tasks::after);
    this.watches = new HostWatches(actor.getSystem(), answers, tasks);
    HostCalls calls = new HostCalls(actor, start, tasks, post, host);
    this.all = new BackgroundDuty[] {post, calls, decoding, watches};
  }

  /** Called when the host has a new state: after a start, a received snapshot or a new fence. */
  void start(ExactlyOnceState hosted, @Nullable Post rows) {
    StoredCommands timers = new StoredTimers(hosted);
    decoding.start(rows == null ? List.of(timers) : List.of(rows.stored(), timers));
  }

  void batchEnded() {
    for (BackgroundDuty duty : all) {
      duty.batchEnded();
    }
  }

  void holdChanged() {
    for (BackgroundDuty duty : all) {
      duty.holdChanged();
    }
  }

  void stop() {
    for (BackgroundDuty duty : all) {
      duty.stop();
    }
  }

  void dropState() {
    for (BackgroundDuty duty : all) {
      duty.dropState();
    }
  }
}
