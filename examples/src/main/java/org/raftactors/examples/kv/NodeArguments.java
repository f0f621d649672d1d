package org.raftactors.examples.kv;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.raftactors.admin.internal.commandline.CommandLines;
import org.raftactors.examples.NodeConfig;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The command line of a node.
 *
 * @param nodeId names this node for ever
 * @param host the host name or address at which others reach this node
 * @param port for the other nodes
 * @param httpPort for clients
 * @param bind address to bind on this machine; the host unless said otherwise
 * @param seeds all nodes of the initial cluster, this one among them
 * @param dataDir directory of this node's log
 * @param partitions number of partitions that the store begins with
 * @param joins true if the seeds are nodes of a cluster that this one joins
 * @param replaces the node whose place it takes, empty if none
 * @param settings those that further arguments stand for, by their keys
 */
record NodeArguments(
    String nodeId,
    String host,
    int port,
    int httpPort,
    String bind,
    List<Seed> seeds,
    Path dataDir,
    int partitions,
    boolean joins,
    String replaces,
    Map<String, Object> settings) {

  /** Each option with the label of its value. Annotations would slow the start of a node. */
  private static final List<String> OPTIONS =
      List.of(
          "--node-id ID",
          "--host HOST",
          "--port PORT",
          "--http-port PORT",
          "--seeds LIST",
          "--join LIST",
          "--replaces ID",
          "--data-dir DIR",
          "--partitions N",
          "--state heap|disk",
          "--zone NAME",
          "--bind ADDRESS",
          "--bootstrap on|off",
          "--cluster-id ID",
          "--link-port PORT",
          "--tls-cert FILE",
          "--tls-key FILE",
          "--tls-ca FILE",
          "--tls-crl FILE",
          "--https-cert FILE",
          "--https-key FILE",
          "--https on|off",
          "--tokens FILE",
          "--plain-text allowed|refused");

  /**
   * One node of the initial cluster.
   *
   * @param id its node id
   * @param host host name or address at which others reach it
   * @param port its port for other nodes
   */
  record Seed(String id, String host, int port) {
    @Override
    public String toString() {
      return id + "@" + host + ":" + port;
    }
  }

  NodeArguments {
    seeds = List.copyOf(seeds);
    settings = Map.copyOf(settings);
  }

  static NodeArguments parse(String... arguments) throws BadArgumentException {
    Map<String, String> given = new LinkedHashMap<>();
    try {
      CommandLines.parse(command(), List.of(arguments))
          .matchedOptions()
          .forEach(option -> given.put(option.longestName(), option.getValue()));
    } catch (IllegalArgumentException e) {
      throw new BadArgumentException(String.valueOf(e.getMessage()));
    }
    String nodeId = nodeId("--node-id", required(given, "--node-id"));
    boolean joins = given.containsKey("--join");
    checkJoin(given, nodeId);
    String list = joins ? "--join" : "--seeds";
    boolean hasOthers = joins || given.getOrDefault("--seeds", "").contains(",");
    String host = host("--host", required(given, "--host"), hasOthers);
    int port = number("--port", required(given, "--port"), 65535);
    int httpPort = number("--http-port", required(given, "--http-port"), 65535);
    if (port == httpPort) {
      throw new BadArgumentException(
          "--http-port is '" + httpPort + "', but must not be the same as --port");
    }
    List<Seed> seeds = seeds(list, required(given, list), hasOthers);
    if (!joins && !seeds.contains(new Seed(nodeId, host, port))) {
      // Remoting compares hosts as text, so two spellings must become one.
      host = HostName.usual(host);
      seeds.replaceAll(seed -> new Seed(seed.id(), HostName.usual(seed.host()), seed.port()));
    }
    NodeArguments parsed =
        new NodeArguments(
            nodeId,
            host,
            port,
            httpPort,
            host("--bind", given.getOrDefault("--bind", host), false),
            seeds,
            path(required(given, "--data-dir")),
            number("--partitions", given.getOrDefault("--partitions", "4"), 100_000),
            joins,
            joins && given.containsKey("--replaces")
                ? nodeId("--replaces", given.get("--replaces"))
                : "",
            settings(given, port, httpPort));
    Seed self = new Seed(nodeId, host, port);
    if (!joins && !parsed.seeds().contains(self)) {
      throw new BadArgumentException(
          "--seeds is '" + given.get("--seeds") + "', but must contain this node, " + self);
    } else if (joins && parsed.seeds().stream().allMatch(seed -> seed.id().equals(nodeId))) {
      throw new BadArgumentException(
          "--join is '" + given.get("--join") + "', but must name another node than this one");
    }
    return parsed;
  }

  static String help() {
    return CommandLines.help(CommandLines.describe(command(), NodeArguments.class));
  }

  private static CommandLine command() {
    CommandSpec spec = CommandSpec.create().name("kv-node");
    for (String option : OPTIONS) {
      String[] parts = option.split(" ", 2);
      spec.addOption(OptionSpec.builder(parts[0]).paramLabel(parts[1]).type(String.class).build());
    }
    return new CommandLine(spec);
  }

  private static Map<String, Object> settings(Map<String, String> given, int port, int httpPort)
      throws BadArgumentException {
    Map<String, Object> settings = new HashMap<>(SecurityArguments.settings(given));
    if (given.containsKey("--link-port")) {
      int link = number("--link-port", given.get("--link-port"), 65535);
      if (link == port || link == httpPort) {
        throw new BadArgumentException(
            "--link-port is '" + link + "', but must differ from --port and --http-port");
      }
      settings.put("raft-actors.replication-link.port", link);
    }
    if (given.containsKey("--bootstrap")) {
      settings.put("raft-actors.node.bootstrap", onOrOff("--bootstrap", given.get("--bootstrap")));
    }
    if (given.containsKey("--cluster-id")) {
      settings.put("raft-actors.node.cluster-id", given.get("--cluster-id"));
    }
    if (given.containsKey("--state")) {
      settings.put(KvMachines.KIND, KvMachines.kindOf(given.get("--state")));
    }
    if (given.containsKey("--zone")) {
      String zone = given.get("--zone").strip();
      if (!zone.matches("\\P{Cc}{0,255}")) {
        throw new BadArgumentException(
            "--zone is '" + zone + "', but must be one line of at most 255 characters");
      }
      settings.put("raft-actors.node.zone", zone);
    }
    return settings;
  }

  private static void checkJoin(Map<String, String> given, String nodeId)
      throws BadArgumentException {
    boolean joins = given.containsKey("--join");
    if (joins && given.containsKey("--seeds")) {
      throw new BadArgumentException("--join and --seeds are given, but a node needs one of them");
    } else if (joins && given.containsKey("--partitions")) {
      throw new BadArgumentException(
          "--partitions is given, but a node that joins takes over the number of its cluster");
    } else if (!joins && given.containsKey("--replaces")) {
      throw new BadArgumentException("--replaces needs --join");
    } else if (nodeId.equals(given.get("--replaces"))) {
      throw new BadArgumentException(
          "--replaces is '" + nodeId + "', but that is this node: it needs an id of its own");
    }
  }

  /** The whole configuration of the actor system. */
  Config config() {
    Config config =
        new NodeConfig(
                nodeId,
                host,
                port,
                bind,
                seeds.stream().map(Seed::toString).toList(),
                dataDir,
                partitions)
            .load(more());
    // People grow clusters of this service on one machine, too, so a loopback address is no sign of
    // a test.
    String delay = "raft-actors.node.founding-delay";
    return config.getValue(delay).unwrapped().equals("auto")
        ? config.withValue(delay, ConfigValueFactory.fromAnyRef("6s"))
        : config;
  }

  private Map<String, Object> more() {
    Map<String, Object> more = new HashMap<>(settings);
    more.putIfAbsent(KvMachines.KIND, "auto");
    // Only remoting has connections of Pekko here. On its threads, they cost fewer thread switches.
    more.put("pekko.io.tcp.worker-dispatcher", "pekko.remote.default-remote-dispatcher");
    more.put("pekko.io.tcp.management-dispatcher", "pekko.remote.default-remote-dispatcher");

    if (joins) {
      more.put("raft-actors.node.join", "on");
      more.put("raft-actors.node.replaces", replaces);
    }
    return more;
  }

  private static boolean onOrOff(String name, String value) throws BadArgumentException {
    return switch (value) {
      case "on" -> true;
      case "off" -> false;
      default ->
          throw new BadArgumentException(name + " is '" + value + "', but must be on or off");
    };
  }

  private static String required(Map<String, String> given, String name)
      throws BadArgumentException {
    String value = given.get(name);
    if (value == null) {
      throw new BadArgumentException(name + " is missing");
    }
    return value;
  }

  private static String nodeId(String name, String value) throws BadArgumentException {
    if (!value.matches("[A-Za-z0-9_-]{1,64}")) {
      throw new BadArgumentException(
          name
              + " is '"
              + value
              + "', but a node id consists of 1 to 64 letters, digits, '-' and '_'");
    }
    return value;
  }

  /** Reads a host, which must have a name that remoting accepts if other nodes are to reach it. */
  private static String host(String name, String value, boolean forOthers)
      throws BadArgumentException {
    if (!value.matches("[^\\s/@,]+") || (forOthers && !HostName.isValid(value))) {
      throw new BadArgumentException(
          name + " is '" + value + "', but must be a host name or an address: " + HostName.RULE);
    }
    return value;
  }

  private static int number(String name, String value, int max) throws BadArgumentException {
    if (!value.matches("[0-9]{1,9}")
        || Integer.parseInt(value) < 1
        || Integer.parseInt(value) > max) {
      throw new BadArgumentException(
          name + " is '" + value + "', but must be a number from 1 to " + max);
    }
    return Integer.parseInt(value);
  }

  private static Path path(String value) throws BadArgumentException {
    if (value.isBlank()) {
      throw new BadArgumentException("--data-dir is '" + value + "', but must name a directory");
    }
    try {
      return Path.of(value).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw new BadArgumentException("--data-dir is '" + value + "': " + e.getReason());
    }
  }

  private static List<Seed> seeds(String name, String value, boolean hasOthers)
      throws BadArgumentException {
    List<Seed> seeds = new ArrayList<>();
    Set<String> ids = new HashSet<>();
    Set<String> addresses = new HashSet<>();
    String[] texts = value.strip().split("\\s*,\\s*", -1);
    for (String text : texts) {
      int at = text.indexOf('@');
      int colon = text.lastIndexOf(':');
      if (at < 0 || colon < at) {
        throw new BadArgumentException(
            "%s has '%s', but each %s is written ID@HOST:PORT"
                .formatted(name, text, name.equals("--join") ? "node" : "seed"));
      }
      Seed seed =
          new Seed(
              nodeId(name, text.substring(0, at)),
              host(name, text.substring(at + 1, colon), hasOthers),
              number(name, text.substring(colon + 1), 65535));
      if (!ids.add(seed.id()) || !addresses.add(seed.host() + ":" + seed.port())) {
        throw new BadArgumentException(
            name + " has '" + text + "', but every id and every address may occur only once");
      }
      seeds.add(seed);
    }
    return seeds;
  }
}
