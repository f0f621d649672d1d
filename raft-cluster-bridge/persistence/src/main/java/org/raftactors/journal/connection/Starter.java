package org.raftactors.journal.connection;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to the journal when the actor system starts. The other nodes need this node for their
 * majority, even if no entity ever runs here. A wrong setting fails the start of the actor system.
 */
public final class Starter extends AbstractExtensionId<Starter> implements Extension {

  private static final Logger LOG = LoggerFactory.getLogger(Starter.class);
  private static final String START = JournalSettings.PATH + ".start-with-actor-system";

  /** Pekko makes the extension. */
  public Starter() {}

  @Override
  public Starter createExtension(ExtendedActorSystem system) {
    Config config = system.settings().config();
    SettingMistakes.in(config).forEach(LOG::warn);
    if (config.getBoolean(START) && !isTest(config)) {
      JournalSettings settings = JournalSettings.read(config);
      if (settings.isClient() || !settings.isNamed()) {
        var unused = Connection.of(system);
      }
    }
    return this;
  }

  // A test often loads application.conf and replaces only the plugins. It must neither open the
  // directory nor reach the nodes of that file, and a refused node would end the JVM of the tests.
  private static boolean isTest(Config config) {
    for (String setting :
        List.of("pekko.persistence.journal.plugin", "pekko.persistence.state.plugin")) {
      String plugin = config.getString(setting);
      if (plugin.equals("pekko.persistence.journal.inmem")
          || plugin.startsWith("pekko.persistence.testkit.")) {
        LOG.warn(
            "{} = {} is a plugin for tests, which keeps its data only in memory. The replicated"
                + " journal therefore does not start with this actor system. In a test, set {} ="
                + " off to end this warning.",
            setting,
            plugin,
            START);
        return true;
      }
    }
    return false;
  }
}
