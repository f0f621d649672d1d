package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows or changes the replication factor of a cluster or of one partition. */
final class FactorCommand {

  private static final String LIST = "/cluster/partitions";

  private FactorCommand() {}

  @Command(name = "replication-factor")
  static boolean factor(
      @Parameters(paramLabel = "FACTOR", arity = "0..1") Optional<Long> factor,
      @Option(names = "--partition", paramLabel = "PARTITION") Optional<PartitionId> partition,
      @Mixin Target.Watched target)
      throws InterruptedException {
    Optional<Long> only = partition.map(PartitionId::value);
    Conversation cluster = new Conversation(target);
    boolean done = factor.isEmpty() ? show(cluster, only) : change(cluster, only, factor.get());
    return done
        && (!target.watch
            || BalanceCommand.follow(cluster, placement -> isReached(cluster.get(LIST), only)));
  }

  private static boolean change(Conversation cluster, Optional<Long> only, long factor)
      throws InterruptedException {
    String path =
        only.map(id -> "/cluster/replicate-partition?partition=" + id + "&")
                .orElse("/cluster/replicate?")
            + "factor="
            + factor;
    String sentence =
        "the replication factor of %s is %s"
            .formatted(
                only.map(id -> "p" + id).orElse("the cluster"),
                factor == 0 ? "that of the cluster" : factor);
    boolean done = cluster.show(cluster.post(path), body -> List.of(sentence));
    if (done && factor > 0 && (factor < 3 || factor % 2 == 0)) {
      cluster.remark(
          factor < 3
              ? "With fewer than 3, a partition stops when one of its nodes does."
              : "%s voters bear no more failures than %s.".formatted(factor, factor - 1));
    }
    return done;
  }

  private static boolean show(Conversation cluster, Optional<Long> only)
      throws InterruptedException {
    Conversation.Reply reply = cluster.get(LIST);
    if (reply.isSuccess() && reply.body() instanceof ObjectNode report) {
      int usual = report.path("replicationFactor").asInt();
      List<JsonNode> listed =
          selected(report, only)
              .filter(each -> only.isPresent() || factor(each) != usual || voters(each) != usual)
              .toList();
      if (only.isPresent() && listed.isEmpty()) {
        return cluster.fail("there is no partition p" + only.get() + ": 'partitions' lists them");
      }
      report.putArray("partitions").addAll(listed);
    }
    return cluster.show(reply, FactorCommand::words);
  }

  private static List<String> words(JsonNode report) {
    List<String> lines = new ArrayList<>();
    lines.add("the replication factor of the cluster is " + report.path("replicationFactor"));
    report
        .path("partitions")
        .forEach(
            each ->
                lines.add(
                    "p%s: factor %s, voters %s"
                        .formatted(each.path("id"), factor(each), voters(each))));
    lines.addAll(PartitionText.doubt(report));
    return lines;
  }

  private static boolean isReached(Conversation.Reply list, Optional<Long> only) {
    return list.isSuccess()
        && selected(list.body(), only)
            .allMatch(
                each ->
                    voters(each) == factor(each) && !each.at("/plan/kind").asText().equals("move"));
  }

  private static Stream<JsonNode> selected(JsonNode report, Optional<Long> only) {
    return JsonArrays.stream(report.path("partitions"))
        .filter(each -> only.isEmpty() || only.get() == each.path("id").asLong());
  }

  private static int factor(JsonNode partition) {
    return partition.path("replicationFactor").asInt();
  }

  private static int voters(JsonNode partition) {
    return Collections.frequency(partition.findValuesAsText("role"), "voter");
  }
}
