package org.raftactors.internal.actor.machine;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.HashMap;
import java.util.Map;
import org.raftactors.StateMachine;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.util.WeakIdentity;

/**
 * The state machines that the application has handed out in this process, by identity. Two replicas
 * that shared an instance would save each other's state in their snapshots, and apply commands
 * twice after a restart. Thread-safe; nothing is durable, and no instance is kept alive.
 */
final class MachineInstances {

  /** The owner of an instance that has been closed. */
  private static final String NOBODY = "";

  private final ReferenceQueue<Object> collected = new ReferenceQueue<>();
  private final Map<WeakIdentity, String> owners = new HashMap<>();

  /**
   * Notes the owner of an instance. An instance that cannot hold state may be shared.
   *
   * @param owner label of the replica
   * @throws StateMachineFailure if the instance has been handed out before; it must not be closed
   *     then
   */
  synchronized void opened(StateMachine<?, ?, ?> instance, String owner) {
    for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
      owners.remove(gone);
    }
    String type = instance.getClass().getName();
    WeakIdentity identity = new WeakIdentity(instance, collected);
    String former = owners.get(identity);
    if (former == null) {
      owners.put(identity, owner);
    } else if (!StatelessClasses.contains(instance.getClass())) {
      // The replicas of different groups of plain actors have the same labels.
      String other =
          former.equals(owner) ? "it, or a replica of another group or cluster," : former;
      String use = former.equals(NOBODY) ? "has been used and closed" : other + " already uses";
      throw new StateMachineFailure(
          FailureCode.SHARED_INSTANCE,
          "%s was given the instance of %s that %s: the factory must make a new state machine for each call"
              .formatted(owner, type, use));
    }
  }

  synchronized void closed(StateMachine<?, ?, ?> instance) {
    owners.replace(new WeakIdentity(instance, null), NOBODY);
  }
}
