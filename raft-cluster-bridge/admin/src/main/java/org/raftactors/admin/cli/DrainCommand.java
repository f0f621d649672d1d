package org.raftactors.admin.cli;

import java.util.List;
import java.util.Set;

/** The command that takes the leaderships from a node, and can wait until others have them. */
final class DrainCommand implements Subcommand {

  @Override
  public String name() {
    return "drain";
  }

  @Override
  public String usage() {
    return "drain NODE [--wait SECONDS] [--json] [--nodes LIST]";
  }

  @Override
  public String help() {
    return """
    takes the leaderships from a node, for its maintenance, and keeps them away
    until undrain. Its replicas stay. With --wait, it succeeds only once other nodes
    lead all partitions; if the time is up before, the drain goes on.\
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context) throws InterruptedException {
    CommandLine line =
        new CommandLine(
            name(), arguments, Set.of("--wait", "--nodes"), Set.of("--json"), "the id of one node");
    String node = ClusterCommands.nodeId(line.operand());
    List<String> nodes = context.nodes().apply(line);
    ReadinessWait wait = new ReadinessWait(context.output(), nodes, line);
    return new ClusterCommands(context.output(), nodes, line.has("--json"))
            .change("drain?node=" + node, node + " gives its leaderships to other nodes")
        && (!line.has("--wait") || wait.forDrain(node));
  }
}
