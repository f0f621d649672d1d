package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.raftactors.admin.cli.PurgeCommand.NotPurged;

/**
 * Ends the switch to recording. Once all nodes record, no leader writes a bare command. A purge
 * after that moment cuts every log behind the last bare command, and later bases include it. Each
 * node must be the same process from before the first purge to the end, since any other process may
 * have led without recording. Nothing is stored, so the verdict holds until such a build starts.
 */
final class SwitchOver {

  private SwitchOver() {}

  static boolean finish(Duration grace, Target target) throws IOException, InterruptedException {
    List<JsonNode> builds = builds(target);
    Set<String> recording = new TreeSet<>();
    Map<String, List<String>> others = new TreeMap<>();
    for (JsonNode build : builds) {
      for (var each : build.path("recording").properties()) {
        String name = each.getKey().isEmpty() ? "the main application" : "'" + each.getKey() + "'";
        if (each.getValue().asBoolean()) {
          recording.add(name);
        } else {
          others.computeIfAbsent(name, any -> new ArrayList<>()).add(build.path("node").asText());
        }
      }
    }
    others.forEach(
        (name, nodes) -> target.output().say(name + " is not known to record on " + nodes));
    if (recording.isEmpty() || recording.stream().anyMatch(others::containsKey)) {
      return fail(
          target,
          "deploy StateStore.recording on all nodes. A node with a wrapped factory counts only if"
              + " it has replicas, and all of them run");
    } else if (!PurgeCommand.purgeAll(grace, target)) {
      return fail(target, "a replica may still replay bare commands");
    } else if (builds.stream().anyMatch(each -> each.path("hasArchive").asBoolean())
        && !PointCommand.point(true, null, target)) {
      return fail(target, "the log archive lacks new bases");
    } else if (!builds(target).equals(builds)) {
      return fail(target, "a node has restarted or changed meanwhile");
    }
    target
        .output()
        .say(
            "the switch to recording is complete for %s: no replica and no new restore point can replay a bare command"
                .formatted(String.join(" and ", recording)));
    return true;
  }

  private static boolean fail(Target target, String reason) {
    target.output().complain("the switch is not complete, so leave apply unchanged: " + reason);
    return false;
  }

  private static List<JsonNode> builds(Target target) throws IOException, InterruptedException {
    List<JsonNode> builds = new ArrayList<>();
    for (String address : target.nodes()) {
      try (var answer = new NodeClient().get(address, "/raft/recording")) {
        if (answer.status() != 200) {
          throw new NotPurged(ClusterCommands.text(answer.status(), answer.message()));
        }
        builds.add(new ObjectMapper().readTree(answer.body()));
      } catch (IOException e) {
        throw new NotPurged("the switch is not complete: " + address + ": " + TextOutput.reason(e));
      }
    }
    return builds;
  }
}
