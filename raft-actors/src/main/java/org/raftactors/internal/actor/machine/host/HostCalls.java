package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.calls.attempts.CallSweep;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.settings.BackgroundWork;

/**
 * Runs a {@link CallSweep} while the replica leads and its state machine has handlers or calls.
 * Belongs to the {@link StateMachineHost}; nothing is durable.
 */
final class HostCalls implements BackgroundDuty, CallSweep.Host {

  private final ActorSystem<?> system;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final HostTasks tasks;
  private final Carrier ofGroup;
  private final Tenancy tenancy;
  private final BackgroundDuties.HostState host;
  private @Nullable Attempts attempts;
  private @Nullable CallSweep sweep;

  HostCalls(
      ActorContext<HostMessage> actor,
      RecoveredStateMachine<?, ?, ?> start,
      HostTasks tasks,
      Carrier ofGroup,
      BackgroundDuties.HostState host) {
    this.system = actor.getSystem();
    this.blueprint = start.blueprint();
    this.tasks = tasks;
    this.ofGroup = ofGroup;
    this.tenancy = start.tenancy();
    this.host = host;
  }

  @Override
  public void holdChanged() {
    batchEnded();
  }

  @Override
  public void batchEnded() {
    Post post = tenancy.post();
    StoredCalls stored = post == null ? null : post.calls();
    if (stored == null || (stored.kinds().isEmpty() && !stored.mayExist())) {
      return;
    } else if (attempts == null) {
      attempts = blueprint.environment().attempts().apply(system);
      attempts.register(stored.kinds());
      if (blueprint.node().id().isPresent()) {
        attempts.notePartition(stored.kinds(), blueprint.spec().partition().value());
      }
    }
    boolean held = host.held().getAsBoolean();
    long logMillis = host.logMillis().getAsLong();
    // Before an entry of its own term, a leader may have calls that have ended long ago.
    long term = host.appliedTerm().getAsLong();
    if (sweep != null && (held || !sweep.leads())) {
      stop();
    }
    if (sweep != null) {
      sweep.sawLogTime(logMillis);
      sweep.batchEnded();
    } else if (!held && host.ledTerm().getAsLong() == term) {
      sweep = new CallSweep(attempts, this, leaderOf(term), stored);
      sweep.sawLogTime(logMillis);
      sweep.start();
    }
  }

  private CallSweep.Leader leaderOf(long term) {
    Carrier ofNode = Posts.get(system).carrierOf(blueprint.spec());
    return new CallSweep.Leader(
        blueprint.spec().partition().value(),
        host.range().get(),
        () -> host.ledTerm().getAsLong() == term,
        ofNode == null ? ofGroup : ofNode,
        ofNode != null,
        BackgroundWork.forbidsCalls(system.settings().config()),
        blueprint.settings().core().maxEntryBytes(),
        blueprint.codecs().command(),
        ValueCheck.of(system));
  }

  /** Ends the sweep, which must not outlive its keys or its state machine. */
  @Override
  public void stop() {
    if (sweep != null) {
      sweep.close();
      sweep = null;
    }
  }

  @Override
  public void soon(Runnable step) {
    tasks.soon(step);
  }

  @Override
  public void after(Duration delay, Runnable step) {
    tasks.exactlyAfter(delay, step);
  }
}
