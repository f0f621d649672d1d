package org.raftactors.actor;

import org.raftactors.KeySpace;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.ResultStore;
import org.raftactors.StorageFailure;

/** The context that the factory gets from one incarnation of a replica. */
record TenantContext(ReplicaBlueprint<?, ?, ?> blueprint, Tenancy tenancy, boolean isForOwnInstance)
    implements ReplicaContext {

  /** Makes the context for a temporary instance, or for deleting the storage. */
  TenantContext(ReplicaBlueprint<?, ?, ?> blueprint, Tenancy tenancy) {
    this(blueprint, tenancy, false);
  }

  @Override
  public void keepResultsIn(ResultStore results) {
    if (isForOwnInstance) {
      tenancy.keepResultsIn(results);
    }
  }

  @Override
  public ReplicaSpec spec() {
    return blueprint.spec();
  }

  @Override
  public KeySpace keySpace() {
    return blueprint.environment().lookup().keySpace();
  }

  @Override
  public void restart(Throwable cause) {
    tenancy.storageFailed(
        cause instanceof StorageFailure failure
            ? failure
            : new StorageFailure(
                "the storage of its state machine asks for a restart: " + cause, cause));
  }

  @Override
  public String toString() {
    return "context of " + blueprint.label();
  }
}
