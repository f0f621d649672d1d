package org.raftactors.journal.connection;

import com.typesafe.config.Config;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Connects to the journal when the actor system starts. The other nodes need this node for their
 * majority, even if no entity ever runs here. A wrong setting fails the start of the actor system.
 */
public final class Starter extends AbstractExtensionId<Starter> implements Extension {

  /** Pekko makes the extension. */
  public Starter() {}

  @Override
  public Starter createExtension(ExtendedActorSystem system) {
    Config config = system.settings().config();
    if (config.getBoolean(JournalSettings.PATH + ".start-with-actor-system")) {
      JournalSettings settings = JournalSettings.read(config);
      if (settings.isClient() || !settings.isNamed()) {
        var unused = Connection.of(system);
      }
    }
    return this;
  }
}
