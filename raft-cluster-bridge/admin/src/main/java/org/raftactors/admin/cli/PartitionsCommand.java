package org.raftactors.admin.cli;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Lists the partitions of a cluster. */
final class PartitionsCommand implements Subcommand {

  @Override
  public String name() {
    return "partitions";
  }

  @Override
  public String usage() {
    return "partitions [--key KEY] [--watch] [--json] [--nodes LIST]";
  }

  @Override
  public String help() {
    return """
    shows each partition, or that of a key: its range or name, its share of all
    keys, size, load, leader, replicas with their zones, and open plans. Neighbours
    stand below each other. With --watch again after each change, until Ctrl-C.
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context) throws InterruptedException {
    CommandLine line = Conversation.parse(name(), arguments, Set.of("--key"), Set.of(), "", 0);
    String path =
        "/cluster/partitions?status=true"
            + (line.has("--key") ? "&key=" + Conversation.encode(line.text("--key")) : "");
    Conversation cluster = new Conversation(context, line);
    Conversation.Reply reply = cluster.get(path);
    while (cluster.show(reply, PartitionText::table)
        && line.has("--watch")
        && context.output().isRead()) {
      // Each look asks all replicas, so thousands of partitions are looked at less often.
      reply =
          cluster.poll(
              path, Duration.ofSeconds(2).plusMillis(2L * reply.body().path("partitions").size()));
    }
    return reply.isSuccess();
  }
}
