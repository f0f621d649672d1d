package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Demands a restore point through the first node that takes the request, and waits for it. */
final class PointCommand {

  private PointCommand() {}

  @Command(name = "point")
  static boolean point(
      @Option(names = "--new-bases") boolean newBases,
      @Option(names = "--wait", paramLabel = "TIME") @Nullable Duration wait,
      @Mixin Target target)
      throws InterruptedException {
    Duration time = wait != null ? wait : Duration.ofMinutes(newBases ? 60 : 1);
    String path = "/raft/restore-point?new-bases=" + newBases + "&wait=" + time.toSeconds();
    TextOutput output = target.output();
    for (String address : target.nodes()) {
      try (var answer = new NodeClient().post(address, path)) {
        if (answer.status() == 200) {
          return follow(answer, output);
        }
        output.complain(address + ": " + ClusterCommands.text(answer.status(), answer.message()));
      } catch (IOException e) {
        output.complain(address + ": " + TextOutput.reason(e));
      }
    }
    return false;
  }

  private static boolean follow(NodeClient.Answer answer, TextOutput output) throws IOException {
    String shown = "";
    var statuses = new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(answer.body());
    while (statuses.hasNextValue()) {
      JsonNode status = statuses.nextValue();
      if (status.has("point")) {
        output.say("stored the restore point " + status.path("point").asText());
        return true;
      } else if (!shown.equals(status.path("obstacle").asText())) {
        shown = status.path("obstacle").asText();
        output.say("waiting, because " + shown);
      }
    }
    output.complain("the point was not stored within --wait, because " + shown);
    return false;
  }
}
