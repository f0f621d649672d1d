package org.raftactors.journal.internal.pekko;

import org.apache.pekko.persistence.RecoveryPermitter;

/** Names and messages that Pekko uses among its own parts. */
public final class Internals {

  /** The dispatcher that the application's actors cannot block. */
  public static final String DISPATCHER = "pekko.actor.internal-dispatcher";

  /** The beginning of the persistence ids of Cluster Sharding's own actors. */
  public static final String IDS_OF_SHARDING = "/sharding/";

  /** The name of the actor that stores the remembered entities of a shard. */
  public static final String STORE_OF_A_SHARD = "RememberEntitiesStore";

  /** The package of the classes that run a {@code DurableStateBehavior}. */
  public static final String DURABLE_STATE_PACKAGE = "org.apache.pekko.persistence.typed.state.";

  /** A persistent actor asks for a permit to recover. */
  public static final Object REQUEST_PERMIT = RecoveryPermitter.RequestRecoveryPermit$.MODULE$;

  /** A persistent actor may recover. */
  public static final Object GRANT_PERMIT = RecoveryPermitter.RecoveryPermitGranted$.MODULE$;

  /** A persistent actor no longer needs its permit. */
  public static final Object RETURN_PERMIT = RecoveryPermitter.ReturnRecoveryPermit$.MODULE$;

  private Internals() {}
}
