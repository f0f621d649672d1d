package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.raftactors.PartitionId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves the leadership of a partition to a node. */
final class TransferCommand {

  private TransferCommand() {}

  @Command(name = "transfer")
  static boolean transfer(
      @Parameters(paramLabel = "PARTITION") PartitionId partition,
      @Option(names = "--to", paramLabel = "NODE", required = true) String to,
      @Mixin Target.Json target)
      throws InterruptedException {
    String request =
        "/cluster/transfer?partition=%s&to=%s"
            .formatted(partition.value(), ClusterCommands.nodeId(to));
    Conversation cluster = new Conversation(target);
    return cluster.show(cluster.post(request), body -> List.of(words(body, partition)));
  }

  private static String words(JsonNode answer, PartitionId partition) {
    String leads = answer.path("leader").asText() + " leads " + partition;
    if (!answer.path("outcome").asText().equals("done")) {
      return leads + " already. Nothing was changed, and balancing may move the leadership.";
    } else if (!answer.has("heldMillis")) {
      return leads + " now. Leader balancing is off, and does not move the leadership.";
    }
    long millis = answer.path("heldMillis").asLong();
    return "%s now. Balancing leaves the leadership there for %s, and may then move it."
        .formatted(leads, millis < 1_000 ? millis + " ms" : millis / 1_000 + " s");
  }
}
