package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * What the configuration tells about the Pekko cluster of a node. Either the nodes form that
 * cluster, or the application does. In the second case, a node is a <em>guest</em>.
 *
 * <p>With {@code raft-node.conf} and seed nodes, a node joins the seed nodes like a guest, and logs
 * a warning. With {@code raft-node.conf} and a resolver, roles, Cluster Bootstrap or Cluster
 * Sharding, but without seed nodes, it refuses to start unless the application has set {@code
 * form-cluster}. A guest refuses to start without the role that the resolver counts, and warns if
 * the resolver does not count that role. Pekko's check at a join compares the resolver's provider
 * and strategy, but not its role.
 */
public final class HostCluster {

  /** The role by which a split brain resolver tells the guests from the other members. */
  public static final String ROLE = "raft-node";

  /** What is wrong with a client that has the role of a node, as the end of a sentence. */
  public static final String WRONG_ROLE =
      " has the role raft-node, so the split brain resolver counts it as a node";

  /** The advice for such a client. */
  public static final String REMOVE_ROLE =
      "Set pekko.cluster.roles without that role after the includes of all clients.";

  private static final String FORM = "form-cluster";
  private static final String SEEDS = "pekko.cluster.seed-nodes";
  private static final String ROLES = "pekko.cluster.roles";
  private static final String DOWNING = "pekko.cluster.downing-provider-class";
  private static final String RESOLVER = "pekko.cluster.split-brain-resolver.";
  private static final String PEKKOS_RESOLVER =
      "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider";

  private HostCluster() {}

  /** Tells whether the nodes form the Pekko cluster. With seed nodes, Pekko itself does that. */
  public static boolean isFormedByNodes(Config config) {
    return asksToForm(config) && config.getStringList(SEEDS).isEmpty();
  }

  /**
   * Gives a guest that is the only initial node the port that remoting has chosen, if the
   * application has asked for any free port, as its tests usually do.
   */
  public static Config withChosenPort(Config config, Optional<Integer> port) {
    if (port.isEmpty() || config.getInt("pekko.remote.artery.canonical.port") != 0) {
      return config;
    }
    SettingsReader node = SettingsReader.of(config, NodeSettings.PATH);
    List<String> nodes = node.texts("initial-nodes");
    if (nodes.size() != 1 || node.flag("join") || isFormedByNodes(config)) {
      return config;
    }
    String own = nodes.get(0).replaceFirst(":[0-9]+$", ":" + port.get());
    return config.withValue(
        node.path("initial-nodes"), ConfigValueFactory.fromAnyRef(List.of(own)));
  }

  /** Tells whether this member has the role of a guest, whoever forms the Pekko cluster. */
  public static boolean hasRole(Config config) {
    return config.getStringList(ROLES).contains(ROLE);
  }

  /** Tells whether this is a member of the application's cluster that is not meant to be a node. */
  public static boolean isOtherMember(Config config) {
    try {
      return config.getString(NodeSettings.PATH + ".node-id").isEmpty()
          && !isFormedByNodes(config)
          && !hasRole(config);
    } catch (ConfigException | IllegalArgumentException wrongSetting) {
      return false;
    }
  }

  /**
   * Lists the signs that the application has a Pekko cluster of its own, although the nodes form
   * one.
   *
   * @return nothing for a guest, or if the application itself has switched the forming on
   */
  private static List<String> signsOfAnotherCluster(Config config) {
    String source = config.getValue(NodeSettings.PATH + "." + FORM).origin().resource();
    List<String> signs = new ArrayList<>();
    if (!isFormedByNodes(config) || !"reference.conf".equals(source)) {
      return signs;
    }
    if (!config.getString(DOWNING).isEmpty()) {
      signs.add(DOWNING + " is set");
    }
    if (!config.getStringList(ROLES).isEmpty()) {
      signs.add(ROLES + " is set");
    }
    if (config.hasPath("pekko.management.cluster.bootstrap")) {
      signs.add("the application has Cluster Bootstrap");
    }
    if (config.hasPath("pekko.cluster.sharding")) {
      signs.add("the application has Cluster Sharding");
    }
    return signs;
  }

  /**
   * Refuses to form a Pekko cluster if the application seems to have its own, and has not asked for
   * that. Pekko ignores a later join, so the application would run in two Pekko clusters.
   *
   * @throws IllegalArgumentException naming the signs and both remedies
   */
  public static void checkForming(Config config) {
    List<String> signs = signsOfAnotherCluster(config);
    if (!signs.isEmpty()) {
      throw new IllegalArgumentException(
          "the Raft nodes would form a Pekko cluster of their own, although %s. Pekko ignores a later join, so singletons and shards could run twice. If the application forms a Pekko cluster, include raft-guest.conf instead of raft-node.conf, or with Spring set %2$s.%3$s = off. If the nodes are meant to form it, set %2$s.%3$s = on in your own configuration"
              .formatted(String.join(" and ", signs), NodeSettings.PATH, FORM));
    }
  }

  /**
   * Refuses a node that the split brain resolver would not count as a node.
   *
   * @throws IllegalArgumentException naming the settings and the rule
   */
  public static void checkRole(Config config) {
    List<String> roles = config.getStringList(ROLES);
    for (String key : List.of(RESOLVER + "keep-majority.role", activeRoleKey(config))) {
      if (namesTheRole(config, key) && !roles.contains(ROLE)) {
        throw new IllegalArgumentException(
            "%s = %s must contain \"%s\" on a member that runs a node, because %s counts the nodes by that role"
                .formatted(ROLES, roles, ROLE, key));
      }
    }
  }

  /** Lists what a node should say about its Pekko cluster when it starts. */
  public static List<String> warnings(Config config) {
    List<String> warnings = new ArrayList<>();
    if (isFormedByNodes(config)) {
      return warnings;
    }
    if (asksToForm(config)) {
      warnings.add(
          "%s.%s = on has no effect, because %s is set: the node joins the application's Pekko cluster. Include raft-guest.conf instead of raft-node.conf, which shortens the time that shards and singletons have to move at a shutdown."
              .formatted(NodeSettings.PATH, FORM, SEEDS));
    }
    checkResolver(config, warnings);
    return warnings;
  }

  /** Lists what a client should say when it finds itself in the Pekko cluster of the nodes. */
  public static List<String> warningsOfClient(Config config) {
    List<String> warnings = new ArrayList<>();
    if (hasRole(config)) {
      warnings.add("This client" + WRONG_ROLE + ". " + REMOVE_ROLE);
    }
    checkResolver(config, warnings);
    return warnings;
  }

  private static void checkResolver(Config config, List<String> warnings) {
    String provider = config.getString(DOWNING);
    boolean countsNodes =
        provider.equals(PEKKOS_RESOLVER) && namesTheRole(config, activeRoleKey(config));
    if (!provider.isEmpty() && !countsNodes) {
      warnings.add(
          "The split brain resolver (%s) is not set to count only the Raft nodes, so it may shut down the side that has most of the replicas. Give the nodes the role \"%s\", and set %skeep-majority.role to that role on every member, as raft-guest.conf does. With another strategy, set the role of that strategy."
              .formatted(
                  provider.equals(PEKKOS_RESOLVER) ? strategy(config) : provider, ROLE, RESOLVER));
    }
  }

  private static boolean asksToForm(Config config) {
    return SettingsReader.of(config, NodeSettings.PATH).flag(FORM);
  }

  private static String strategy(Config config) {
    return config.getString(RESOLVER + "active-strategy");
  }

  private static String activeRoleKey(Config config) {
    return RESOLVER + ConfigUtil.joinPath(strategy(config), "role");
  }

  private static boolean namesTheRole(Config config, String key) {
    return config.hasPath(key) && config.getString(key).equals(ROLE);
  }
}
