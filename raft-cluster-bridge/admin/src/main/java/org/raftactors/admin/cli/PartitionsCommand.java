package org.raftactors.admin.cli;

import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the partitions of a cluster. */
final class PartitionsCommand {

  private PartitionsCommand() {}

  @Command(name = "partitions")
  static boolean partitions(
      @Option(names = "--key", paramLabel = "KEY") Optional<String> key,
      @Mixin Target.Watched target)
      throws InterruptedException {
    String path =
        "/cluster/partitions?status=true"
            + key.map(text -> "&key=" + Conversation.encode(text)).orElse("");
    Conversation cluster = new Conversation(target);
    Conversation.Reply reply = cluster.get(path);
    while (cluster.show(reply, PartitionText::table) && target.watch && target.output().isRead()) {
      // Each look asks all replicas, so thousands of partitions are looked at less often.
      reply =
          cluster.poll(
              path, Duration.ofSeconds(2).plusMillis(2L * reply.body().path("partitions").size()));
    }
    return reply.isSuccess();
  }
}
