package org.raftactors.admin.cli;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The command that a rolling restart waits for before it stops the next node. */
final class ReadyCommand implements Subcommand {

  @Override
  public String name() {
    return "ready";
  }

  @Override
  public String usage() {
    return "ready [--without NODE,...] [--wait SECONDS] [--json] [--nodes LIST]";
  }

  @Override
  public String help() {
    return """
    succeeds if every partition has a leader and a majority that has caught up.
    With --without, the replicas on these nodes do not count: it succeeds if they
    can be stopped. With --wait, it asks again until it succeeds or the time is up.\
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context) throws InterruptedException {
    CommandLine line =
        new CommandLine(
            name(), arguments, Set.of("--without", "--wait", "--nodes"), Set.of("--json"), "");
    List<String> without =
        line.has("--without")
            ? Stream.of(line.text("--without").split(",", -1))
                .map(String::strip)
                .map(ClusterCommands::nodeId)
                .toList()
            : List.of();
    return new ReadinessWait(context.output(), context.nodes().apply(line), line)
        .forMajorities(without);
  }
}
