package org.raftactors.state.internal.store;

import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/** Holds the one database in which all applications of an actor system keep their rows. */
public final class SystemDatabase implements Extension {

  private static final class Id extends AbstractExtensionId<SystemDatabase> {
    @Override
    public SystemDatabase createExtension(ExtendedActorSystem system) {
      return new SystemDatabase(Stores.of(system));
    }
  }

  private static final Id ID = new Id();

  private final SharedDatabase database;

  private SystemDatabase(SharedDatabase database) {
    this.database = database;
  }

  /** Returns the same database for each call, and touches no file. */
  public static SharedDatabase of(ClassicActorSystemProvider system) {
    return ID.get(system).database;
  }
}
