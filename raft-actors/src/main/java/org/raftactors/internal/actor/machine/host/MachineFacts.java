package org.raftactors.internal.actor.machine.host;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.FailureCode;

/**
 * Tells a state machine its key range, and asks it for the size of its storage. Belongs to the
 * {@link StateMachineHost}.
 */
final class MachineFacts {

  /** Bytes of entries, or of what they have produced, after which the size is asked again. */
  private static final long ASK_EVERY_BYTES = 1 << 20;

  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final LongConsumer stored;
  private long bytesUntilAsking;

  MachineFacts(ReplicaBlueprint<?, ?, ?> blueprint, LongConsumer stored) {
    this.blueprint = blueprint;
    this.stored = stored;
  }

  /** The state has begun, or a split or merge has changed it. */
  void tellRange(StateMachine<?, ?, ?> machine, ExactlyOnceState hosted) {
    KeyRange range = rangeOf(hosted);
    call("take its key range", () -> machine.onKeyRange(range));
    askSize(machine);
    bytesUntilAsking = 0; // the batch of a split or merge has not ended yet
  }

  KeyRange rangeOf(ExactlyOnceState hosted) {
    ReplicaNode node = blueprint.node();
    return hosted
        .range()
        .map(KeyRange::of)
        .or(node::initialRange)
        .orElseGet(() -> new KeyRange(node.keySpace(), 0, -1));
  }

  void batchEnded(StateMachine<?, ?, ?> machine, long bytes) {
    bytesUntilAsking -= bytes;
    if (bytesUntilAsking <= 0) {
      askSize(machine);
    }
  }

  /** Does nothing while there is no state machine. */
  void askSize(@Nullable StateMachine<?, ?, ?> machine) {
    if (machine == null) {
      return;
    }
    bytesUntilAsking = ASK_EVERY_BYTES;
    call("tell its stored bytes", () -> stored.accept(Math.max(0, machine.storedBytes())));
  }

  private void call(String what, Runnable application) {
    try {
      application.run();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw StateMachineFailure.redacted(
          FailureCode.MACHINE_FAILED, blueprint.label() + " cannot " + what, e);
    }
  }
}
