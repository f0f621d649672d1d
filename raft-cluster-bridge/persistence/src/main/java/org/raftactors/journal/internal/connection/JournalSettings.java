package org.raftactors.journal.internal.connection;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of {@code raft-actors.persistence.replicated}.
 *
 * @param isClient true if this process holds no replica
 * @param isNamed true if the journal is a named application of the cluster
 * @param partitions the number of partitions of a named journal
 * @param deadline the time in which a call must succeed
 * @param maxCommandBytes the size of the largest command
 */
public record JournalSettings(
    boolean isClient, boolean isNamed, int partitions, Duration deadline, long maxCommandBytes) {

  /** The path of the settings. */
  public static final String PATH = "raft-actors.persistence.replicated";

  /** The setting that limits the size of a command. */
  public static final String MAX_ENTRY_BYTES = "raft-actors.partition.max-entry-bytes";

  /** The limit of any command, whose answers must stay below the 16 MiB that nodes can exchange. */
  public static final long LARGEST_COMMAND_BYTES = 8 << 20;

  private static final String RULE_OF_CLIENTS =
      "client in a process that has raft-actors.remote.nodes and no node id. To say in which mode"
          + " the nodes run, set mode-of-nodes = ";

  /** Reads the settings, and throws a {@code ConfigException} for a wrong value. */
  public static JournalSettings read(Config config) {
    String mode = choice(config, "mode", List.of("alone", "beside", "client"));
    String ofNodes = choice(config, "mode-of-nodes", List.of("alone", "beside"));
    int partitions = config.getInt(PATH + ".partitions-beside");
    require(partitions >= 1 && partitions <= 100, config, "partitions-beside", "from 1 to 100");
    Duration deadline = config.getDuration(PATH + ".deadline");
    boolean inRange = deadline.toSeconds() >= 1 && deadline.compareTo(Duration.ofMinutes(10)) <= 0;
    require(inRange, config, "deadline", "from 1s to 10m");
    boolean isClient = mode.equals("client");
    // In the mode beside, such a process works as long as it does not use the journal.
    require(
        !mode.equals("alone") || !hasOnlyRemoteNodes(config),
        config,
        "mode",
        RULE_OF_CLIENTS + mode);
    // A node of the other mode would begin an empty journal, or apply another application's log.
    String kind = config.getString("raft-actors.node.cluster-kind");
    String other = mode.equals("alone") ? "beside" : "alone";
    String rule = "%s in a cluster whose raft-actors.node.cluster-kind is %s. %s";
    String remedy = "To change the mode, import the journal into a new cluster";
    boolean isOfOtherMode = !isClient && kind.equals("journal" + other);
    require(!isOfOtherMode, config, "mode", rule.formatted(other, kind, remedy));
    Leftovers.refuse(config);
    return new JournalSettings(
        isClient,
        (isClient ? ofNodes : mode).equals("beside"),
        partitions,
        deadline,
        config.getBytes(MAX_ENTRY_BYTES));
  }

  /** Names the mistake, if this is a client that has taken the mode beside from its nodes. */
  static Optional<String> mistakeOfClient(Config config) {
    return config.getString(PATH + ".mode").equals("beside") && hasOnlyRemoteNodes(config)
        ? Optional.of(PATH + ".mode is beside, but must be " + RULE_OF_CLIENTS + "beside")
        : Optional.empty();
  }

  private static boolean hasOnlyRemoteNodes(Config config) {
    return config.getString("raft-actors.node.node-id").isEmpty() && hasContactPoints(config);
  }

  /** Tells whether the settings say where a client without a replica finds its nodes. */
  public static boolean hasContactPoints(Config config) {
    return !config.getStringList("raft-actors.remote.nodes").isEmpty()
        || !config.getString("raft-actors.discovery.service-name").isBlank();
  }

  /** Gives the bytes that a command has left for the changes or the snapshot of an entity. */
  public long roomInACommandOf(String id) {
    return Math.min(maxCommandBytes, LARGEST_COMMAND_BYTES) - commandBytesFor(id, 0);
  }

  /** Gives the size of a command that has room for so many bytes of an entity. */
  public static long commandBytesFor(String id, long bytes) {
    return bytes + 128 + 3L * id.length();
  }

  private static String choice(Config config, String name, List<String> choices) {
    String value = config.getString(PATH + "." + name);
    require(choices.contains(value), config, name, "one of " + String.join(", ", choices));
    return value;
  }

  /** Throws a {@code ConfigException} for a setting below {@link #PATH} unless its rule holds. */
  public static void require(boolean holds, Config config, String name, String rule) {
    if (!holds) {
      var value = config.getValue(PATH + "." + name);
      throw new ConfigException.BadValue(
          value.origin(), PATH + "." + name, "is " + value.unwrapped() + ", but must be " + rule);
    }
  }
}
