package org.raftactors.cluster.internal.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigOrigin;

/** Words the remedy for a setting of Pekko that one of the library's include files should set. */
final class Includes {

  private Includes() {}

  /** Returns the remedy for a wrong setting of a node. */
  static String remedy(Config config, String key) {
    String include =
        hasJournal(config)
            ? "put include required(classpath(\"raft-persistence.conf\")) at the top of the"
                + " configuration file"
            : "put include classpath(\"raft-node.conf\") at the top of the configuration file"
                + " (include \"raft-node\" finds nothing in a file that -Dconfig.file names"
                + " without a folder), or raft-guest.conf if the application forms its Pekko"
                + " cluster itself";
    return afterOwnLine(config, key, include);
  }

  /** Returns the remedy for a node whose remoting does not use TLS. */
  static String remedyForTls(Config config, String key) {
    return afterOwnLine(
        config,
        key,
        hasJournal(config)
            ? "include classpath(\"raft-persistence-tls.conf\") instead of raft-persistence.conf"
            : "include classpath(\"raft-node-tls.conf\") instead of raft-node.conf, or"
                + " raft-guest-tls.conf instead of raft-guest.conf");
  }

  /** Returns the remedy for a client without a replica. The variant is "-tls" or empty. */
  static String remedyForClient(Config config, String key, String variant) {
    String file = hasJournal(config) ? "raft-persistence-client" : "raft-remote";
    return afterOwnLine(config, key, "include classpath(\"" + file + variant + ".conf\")");
  }

  /** No include helps while the application's own line overrides it. */
  private static String afterOwnLine(Config config, String key, String include) {
    ConfigOrigin origin = config.getValue(key).origin();
    boolean isDefault = String.valueOf(origin.resource()).matches("(reference|raft-.*)\\.conf");
    return isDefault
        ? include
        : "remove that setting (%s), which overrides the include file. If you have not done so, also %s"
            .formatted(origin.description(), include);
  }

  private static boolean hasJournal(Config config) {
    return config.getString("raft-actors.node.cluster-kind").startsWith("journal")
        || config
            .getString("pekko.persistence.journal.plugin")
            .startsWith("raft-actors.persistence.replicated.");
  }
}
