package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.raftactors.cluster.NodeId;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * The checked settings of a node; {@code raft-actors.node} explains each.
 *
 * @param self this node
 * @param roster the initial nodes, this one among them
 * @param partitions number of partitions of the cluster
 * @param eagerPartitions most partitions with which all replicas start with the node
 * @param backgroundStartsPerSecond pace at which replicas start that nothing has needed
 * @param bootstrap true if this node may take part in creating a cluster
 * @param mayJoin false if this node would have to name the cluster that it joins, and does not
 * @param clusterId the cluster that this node belongs to, empty if any
 * @param clusterKind the kind that its cluster must have
 * @param helloInterval between two hellos to each other node
 * @param join of a node that joins a cluster that exists
 * @param repairAfter time for which a node may be silent until others take over what it holds
 * @param handOverTimeout longest time that a stopping node tries to hand over leadership
 * @param describeTimeout time limit for a replica to give its status
 * @param formCluster true if the node joins or forms a Pekko cluster by itself
 * @param splitGrace time for which two Pekko clusters may exist side by side until one gives way
 * @param client of clients on this node
 * @param sleep of idle partitions
 * @param zone names what fails together with this node, empty if nothing does
 * @param placement of replicas on nodes
 * @param reshape of splits and merges
 */
public record NodeSettings(
    NodeId self,
    Roster roster,
    int partitions,
    int eagerPartitions,
    int backgroundStartsPerSecond,
    boolean bootstrap,
    boolean mayJoin,
    String clusterId,
    ClusterKind clusterKind,
    Duration helloInterval,
    JoinSettings join,
    Duration repairAfter,
    Duration handOverTimeout,
    Duration describeTimeout,
    boolean formCluster,
    Duration splitGrace,
    ClientSettings client,
    SleepSettings sleep,
    String zone,
    PlacementSettings placement,
    ReshapeSettings reshape) {

  /** The section of the node's settings. */
  public static final String PATH = "raft-actors.node";

  /** Longer than the 5.5 s after which remoting retries a connection. */
  private static final Duration FOUNDING_DELAY = Duration.ofSeconds(6);

  private static final String ON_LOOPBACK =
      "(?i).*@(localhost\\.?|127(\\.[0-9]+){3}|\\[::1]):[0-9]+";

  private static final String[] KEYS = {
    "node-id",
    "zone",
    "initial-nodes",
    "partitions",
    "eager-partitions",
    "background-starts-per-second",
    "bootstrap",
    "founding-delay",
    "cluster-id",
    "cluster-kind",
    "unsaved-actors",
    "join",
    "replaces",
    "join-timeout",
    "repair-after",
    "hello-interval",
    "hand-over-timeout",
    "describe-timeout",
    "form-cluster",
    "terminate-when-refused",
    "exit-grace",
    "split-grace",
    "loops",
    "dispatcher",
    "journal-dispatcher",
    "journal",
    "snapshot",
    "client"
  };

  /** Configuration path of the dispatcher that partitions run on; Pekko reads what is there. */
  public static final String DISPATCHER = PATH + ".dispatcher";

  /** The name of a node's actor below {@code /system}, by which its dispatcher knows it. */
  public static final String ACTOR = "raft-node";

  /**
   * Reads and checks the settings.
   *
   * @param config the actor system's configuration
   * @throws IllegalArgumentException naming the key, the value and the rule
   */
  public static NodeSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, PATH);
    reader.refuseOtherKeys(KEYS); // first, since a misspelt key explains a missing value
    NodeId self;
    try {
      self = new NodeId(reader.text("node-id"));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(reader.path("node-id") + ": " + e.getMessage(), e);
    }
    boolean discovers = reader.flag("join") && !DiscoverySettings.serviceName(config).isEmpty();
    List<String> nodes = reader.texts("initial-nodes");
    Roster roster =
        discovers && nodes.isEmpty()
            ? Roster.EMPTY
            : Roster.parse(reader.path("initial-nodes"), nodes);
    Duration tenMillis = Duration.ofMillis(10);
    JoinSettings join =
        new JoinSettings(
            reader.flag("join"),
            reader.text("replaces"),
            reader.duration("join-timeout", Duration.ofSeconds(1), Duration.ofDays(1)));
    checkRoster(reader, self, roster, join, discovers);
    foundingDelay(config);
    loops(config);
    RefusalSettings.read(config);
    Retention.check(config);
    Duration minute = Duration.ofMinutes(1);
    return new NodeSettings(
        self,
        roster.spelledLike(self, config.getString("pekko.remote.artery.canonical.hostname")),
        reader.number("partitions", 1, 100_000),
        reader.number("eager-partitions", 0, 100_000),
        reader.number("background-starts-per-second", 1, 100_000),
        bootstraps(config),
        ClusterIdSetting.suffices(config, PATH, "initial-nodes"),
        ClusterIdSetting.read(config, PATH),
        ClusterKind.parse(reader.path("cluster-kind"), reader.text("cluster-kind")),
        reader.duration("hello-interval", tenMillis, minute),
        join,
        reader.duration("repair-after", Duration.ofSeconds(1), Duration.ofDays(100)),
        reader.duration("hand-over-timeout", tenMillis, minute),
        reader.duration("describe-timeout", tenMillis, minute),
        HostCluster.isFormedByNodes(config),
        reader.duration("split-grace", tenMillis, Duration.ofHours(1)),
        ClientSettings.read(config),
        SleepSettings.read(config),
        reader.text("zone", NodeSettings::isLabel, "one line of at most 255 characters").strip(),
        PlacementSettings.read(config),
        ReshapeSettings.read(config));
  }

  /** Reads the time for which a node that is to found a cluster alone listens first. */
  public static Duration foundingDelay(Config config) {
    SettingsReader reader = SettingsReader.of(config, PATH);
    if (!reader.is("founding-delay", "auto")) {
      return reader.duration("founding-delay", Duration.ZERO, Duration.ofHours(1));
    }
    return isOnLoopback(reader) ? Duration.ZERO : FOUNDING_DELAY;
  }

  /** Reads whether the node may take part in creating a cluster. */
  public static boolean bootstraps(Config config) {
    SettingsReader reader = SettingsReader.of(config, PATH);
    return reader.is("bootstrap", "auto")
        ? isOnLoopback(reader)
        : reader.flag("bootstrap", "on, off or auto");
  }

  private static boolean isOnLoopback(SettingsReader reader) {
    return areOnLoopback(reader.texts("initial-nodes"));
  }

  static boolean areOnLoopback(List<String> nodes) {
    return nodes.stream().allMatch(node -> node.matches(ON_LOOPBACK));
  }

  /** Reads the number of loops of the node's dispatcher, which is empty for {@code auto}. */
  public static OptionalInt loops(Config config) {
    SettingsReader reader = SettingsReader.of(config, PATH);
    return reader.is("loops", "auto")
        ? OptionalInt.empty()
        : OptionalInt.of(reader.number("loops", 0, 256));
  }

  static boolean isLabel(String text) {
    return text.strip().length() <= 255 && text.strip().chars().noneMatch(Character::isISOControl);
  }

  private static void checkRoster(
      SettingsReader reader, NodeId self, Roster roster, JoinSettings join, boolean discovers) {
    if (!join.wanted() && roster.node(self).isEmpty()) {
      throw new IllegalArgumentException(
          "%s = %s must be one of %s = %s; or set %s = on, if the node is to join their cluster"
              .formatted(
                  reader.path("node-id"),
                  self,
                  reader.path("initial-nodes"),
                  roster,
                  reader.path("join")));
    } else if (join.wanted() && !discovers && roster.othersThan(self).isEmpty()) {
      throw new IllegalArgumentException(
          "%s = %s must name nodes of the cluster that node %s is to join"
              .formatted(reader.path("initial-nodes"), roster, self));
    } else if (!join.replaces().isEmpty() && !join.replaces().matches("[a-zA-Z0-9_-]{1,64}")) {
      throw new IllegalArgumentException(
          "%s = '%s' must be the id of a node: 1 to 64 letters, digits, underscores or hyphens"
              .formatted(reader.path("replaces"), join.replaces()));
    } else if (join.replaces().equals(self.value())) {
      throw new IllegalArgumentException(
          "%s = %s must be another node than this one: a node whose data is gone comes back under a new id"
              .formatted(reader.path("replaces"), join.replaces()));
    } else if (!join.replaces().isEmpty() && !join.wanted()) {
      throw new IllegalArgumentException(
          "%s = %s needs %s = on"
              .formatted(reader.path("replaces"), join.replaces(), reader.path("join")));
    }
  }

  /** The cluster that this node may belong to. */
  public ExpectedCluster expected() {
    return new ExpectedCluster(bootstrap, mayJoin, clusterId, clusterKind);
  }
}
