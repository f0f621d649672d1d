package org.raftactors.admin.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Asks for {@code /cluster/ready} until the answer is good or the time is up. Each round takes the
 * report of the first node that has one: during an upgrade some are down, or lack the route.
 */
final class ReadinessWait {

  /** Most problems that are printed; JSON has all. */
  private static final int SHOWN = 10;

  /** Status of a wrong request. No waiting cures that, nor missing credentials. */
  private static final int BAD_REQUEST = 400;

  /** Result of a round; without a report if no node has given one. */
  private record Round(Optional<JsonNode> report, List<String> problems, boolean isFinal) {}

  private final NodeClient client = new NodeClient();
  private final ObjectMapper mapper = new ObjectMapper();
  private final TextOutput output;
  private final List<String> nodes;
  private final boolean json;
  private final long limitNanos;

  private ReadinessWait(Target.Json target, String wait) {
    this.output = target.output();
    this.nodes = target.nodes();
    this.json = target.json;
    this.limitNanos =
        TimeUnit.NANOSECONDS.convert(
            wait.matches("[0-9]+")
                ? Duration.ofSeconds(Values.number("--wait", wait))
                : Values.duration("--wait", wait));
  }

  @Command(name = "ready")
  static boolean ready(
      @Option(names = "--without", paramLabel = "NODE,...") Optional<String> without,
      @Option(names = "--wait", paramLabel = "SECONDS") Optional<String> wait,
      @Mixin Target.Json target)
      throws InterruptedException {
    return new ReadinessWait(target, wait.orElse("0"))
        .forMajorities(
            without.stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(id -> ClusterCommands.nodeId(id.strip()))
                .toList());
  }

  @Command(name = "drain")
  static boolean drain(
      @Parameters(paramLabel = "NODE") String id,
      @Option(names = "--wait", paramLabel = "SECONDS") Optional<String> wait,
      @Mixin Target.Json target)
      throws InterruptedException {
    ReadinessWait readiness = new ReadinessWait(target, wait.orElse("0"));
    return new ClusterCommands(target)
            .change(
                "drain?node=" + ClusterCommands.nodeId(id),
                id + " gives its leaderships to other nodes")
        && (wait.isEmpty() || readiness.forDrain(id));
  }

  /** Waits until every partition has a majority without some nodes. */
  boolean forMajorities(List<String> without) throws InterruptedException {
    String list = String.join(",", without);
    Round last = repeat(list.isEmpty() ? "" : "?without=" + list, ReadinessWait::problems);
    last.report().filter(any -> json).ifPresent(report -> output.say(report.toString()));
    String remaining = last.report().map(report -> report.at("/remaining/0").asText()).orElse("");
    if (!remaining.isEmpty()) {
      return conclude(last, "nothing gets worse without %s, but %s".formatted(list, remaining));
    }
    return conclude(
        last,
        "every partition has a leader and a majority that has caught up"
            + (list.isEmpty() ? "" : ", also without " + list));
  }

  /** Waits until every partition has a leader on another node. */
  boolean forDrain(String node) throws InterruptedException {
    Round last =
        repeat(
            "",
            report -> {
              int led = report.path("leaders").path(node).asInt();
              return led == 0
                  ? problems(report)
                  : List.of(
                      "%s still leads %s partition%s".formatted(node, led, led == 1 ? "" : "s"));
            });
    return conclude(last, node + " leads no partition");
  }

  private static List<String> problems(JsonNode report) {
    List<String> problems = new ArrayList<>();
    report.path("problems").forEach(problem -> problems.add(problem.asText()));
    return problems;
  }

  private Round repeat(String query, Function<JsonNode, List<String>> judge)
      throws InterruptedException {
    long begun = System.nanoTime();
    String said = "";
    while (true) {
      Round round = ask(query, judge);
      if (round.problems().isEmpty()
          || round.isFinal()
          || System.nanoTime() - begun >= limitNanos) {
        return round;
      } else if (!json && !round.problems().get(0).equals(said)) {
        said = round.problems().get(0);
        output.say("waiting: " + said);
      }
      ClusterCommands.pause();
    }
  }

  private Round ask(String query, Function<JsonNode, List<String>> judge)
      throws InterruptedException {
    List<String> failures = new ArrayList<>();
    for (String address : nodes) {
      try (NodeClient.Answer answer = client.get(address, "/cluster/ready" + query)) {
        if (answer.status() != 200 && answer.status() != 503) {
          failures.add(address + ": " + ClusterCommands.text(answer.status(), answer.message()));
          if (answer.status() == BAD_REQUEST) {
            return new Round(Optional.empty(), failures, true);
          }
          continue;
        }
        JsonNode report = mapper.readTree(answer.body());
        if (report.has("problems") && report.has("leaders")) {
          return new Round(Optional.of(report), judge.apply(report), false);
        }
        failures.add(address + ": " + report.path("message").asText("its answer is no report"));
      } catch (NodeClient.CredentialsException e) {
        return new Round(Optional.empty(), List.of(address + ": " + e.getMessage()), true);
      } catch (JsonProcessingException e) {
        failures.add(address + ": its answer is no report");
      } catch (IOException e) {
        failures.add(address + ": " + TextOutput.reason(e));
      }
    }
    return new Round(Optional.empty(), failures, false);
  }

  private boolean conclude(Round last, String success) {
    List<String> problems = last.problems();
    problems.stream().limit(SHOWN).forEach(output::complain);
    if (problems.size() > SHOWN) {
      output.complain("and " + (problems.size() - SHOWN) + " more");
    } else if (problems.isEmpty() && !json) {
      output.say(success);
    }
    return problems.isEmpty();
  }
}
