package org.raftactors.journal.internal.connection;

import com.typesafe.config.Config;
import java.util.Optional;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.raftactors.internal.support.pekko.Versions;
import org.raftactors.journal.internal.pekko.JournalVersions;
import org.raftactors.journal.internal.pekko.SingletonProxies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to the journal when the actor system starts. The other nodes need this node for their
 * majority, even if no entity ever runs here. A wrong setting or an unsupported version fails the
 * start of the actor system. The plugins start too late for that, since Pekko makes them when the
 * first entity needs them.
 */
public final class Starter extends AbstractExtensionId<Starter>
    implements Extension, ExtensionIdProvider {

  private static final Starter ID = new Starter();
  private static final Logger LOG = LoggerFactory.getLogger(Starter.class);
  private static final String START = JournalSettings.PATH + ".start-with-actor-system";

  /** Pekko makes the extension. */
  public Starter() {}

  /** Copied settings list the extension a second time, and Pekko starts it once for each id. */
  @Override
  public Starter lookup() {
    return ID;
  }

  @Override
  public Starter createExtension(ExtendedActorSystem system) {
    Config config = system.settings().config();
    if (config.getBoolean(START)) {
      JournalVersions.require(system);
      JournalVersions.warnIfTooOld(system);
    } else {
      // The module may only be on the class path. A plugin that is used checks at its own start.
      Versions.require(system);
    }
    SettingMistakes.in(config).forEach(LOG::warn);
    if (system.settings().HasCluster()) {
      SingletonProxies.start(system);
    }
    // The node starts last, because no actor can be spawned after its refusal.
    if (config.getBoolean(START) && !isTest(config)) {
      JournalSettings settings = JournalSettings.read(config);
      if (settings.isClient() || !settings.isNamed()) {
        var unused = Connection.of(system);
      }
    }
    return this;
  }

  private static boolean isTest(Config config) {
    Optional<String> advice = TestPlugins.advice(config);
    advice.ifPresent(
        text ->
            LOG.warn(
                "{} The replicated journal does not start with this actor system. To end this"
                    + " warning in a test, set {} = off.",
                text,
                START));
    return advice.isPresent();
  }
}
