package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Purges one node after the other, and judges whether that has covered the whole cluster. */
final class PurgeCommand {

  private PurgeCommand() {}

  @Command(name = "purge")
  static boolean purge(
      @Option(names = "--grace", paramLabel = "TIME", defaultValue = "1m") Duration grace,
      @Option(names = "--finish-switch") boolean finishesSwitch,
      @Mixin Target target)
      throws IOException, InterruptedException {
    return finishesSwitch ? SwitchOver.finish(grace, target) : purgeAll(grace, target);
  }

  static boolean purgeAll(Duration grace, Target target) throws InterruptedException {
    long idRowsMillis = -1;
    Set<String> left = new TreeSet<>();
    Set<String> unvisited = new TreeSet<>();
    Set<String> visited = new HashSet<>();
    Set<String> maps = new HashSet<>();
    for (String address : target.nodes()) {
      try {
        JsonNode end = purge(address, grace, target.output());
        String node = end.path("node").asText();
        visited.add(node);
        idRowsMillis = Math.max(idRowsMillis, end.path("idRowsMillis").asLong(-1));
        end.path("left").forEach(each -> left.add(node + ": " + each.asText()));
        end.path("nodes").forEach(each -> unvisited.add(each.asText()));
        maps.add(end.path("cluster") + " " + end.path("lastPlan"));
      } catch (IOException e) {
        left.add(address + ": " + TextOutput.reason(e));
      }
    }
    unvisited.removeAll(visited);
    unvisited.forEach(node -> left.add(node + " was not purged: it must run, and be in --nodes"));
    if (maps.size() > 1) {
      left.add("a partition was changed during the purge, or the nodes are of several clusters");
    }
    if (idRowsMillis >= 0) {
      Instant end = Instant.ofEpochSecond(Instant.now().getEpochSecond() + idRowsMillis / 1000 + 1);
      target.output().say("request ids keep their results in rows until about " + end);
    }
    left.forEach(target.output()::complain);
    target.output().say(left.isEmpty() ? "all nodes are purged" : "deleted values may be left");
    return left.isEmpty();
  }

  /** Prints each new step, and gives the last status. */
  private static JsonNode purge(String address, Duration grace, TextOutput output)
      throws IOException, InterruptedException {
    try (var answer = new NodeClient().post(address, "/raft/purge?grace=" + grace.toSeconds())) {
      if (answer.status() != 200) {
        throw new NotPurged(ClusterCommands.text(answer.status(), answer.message()));
      }
      String shown = "";
      var statuses =
          new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(answer.body());
      while (statuses.hasNextValue()) {
        JsonNode status = statuses.nextValue();
        String step = status.path("step").asText("");
        if (step.isEmpty() && status.path("left").isArray()) {
          return status;
        } else if (!step.equals(shown)) {
          output.say(status.path("node").asText() + ": " + step);
          shown = step;
        }
      }
      throw new NotPurged("its answer has ended before its purge");
    }
  }

  static final class NotPurged extends IOException {
    NotPurged(String message) {
      super(message);
    }
  }
}
