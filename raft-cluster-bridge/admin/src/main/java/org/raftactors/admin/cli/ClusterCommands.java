package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands about the nodes of the cluster. Any node that runs can take them, so the given ones
 * are tried in turn; each command may be repeated.
 */
final class ClusterCommands {

  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final long PAUSE_MILLIS = 1_000;

  private static final int UNKNOWN_PATH = 404;

  /** By the cluster, so every node would say the same. */
  private static final int REFUSED = 409;

  private final NodeClient client = new NodeClient();
  private final TextOutput output;
  private final List<String> nodes;
  private final boolean json;

  ClusterCommands(Target.Json target) {
    this.output = target.output();
    this.nodes = target.nodes();
    this.json = target.json;
  }

  @Command(name = "nodes")
  static boolean showNodes(@Mixin Target.Json target) throws InterruptedException {
    return new ClusterCommands(target).nodes();
  }

  @Command(name = "leave")
  static boolean letLeave(
      @Parameters(paramLabel = "NODE") String id,
      @Option(names = "--force") boolean force,
      @Mixin Target.Json target)
      throws InterruptedException {
    return new ClusterCommands(target).leave(nodeId(id), force);
  }

  @Command(name = "stay")
  static boolean stay(@Parameters(paramLabel = "NODE") String id, @Mixin Target.Json target)
      throws InterruptedException {
    return new ClusterCommands(target).change("stay?node=" + nodeId(id), id + " stays");
  }

  @Command(name = "undrain")
  static boolean undrain(@Parameters(paramLabel = "NODE") String id, @Mixin Target.Json target)
      throws InterruptedException {
    return new ClusterCommands(target)
        .change("undrain?node=" + nodeId(id), id + " may lead partitions again");
  }

  @Command(name = "replicate")
  static boolean replicate(
      @Parameters(paramLabel = "FACTOR") long factor, @Mixin Target.Json target)
      throws InterruptedException {
    return new ClusterCommands(target)
        .change("replicate?factor=" + factor, "each partition is to have " + factor + " replicas");
  }

  @Command(name = "raise-level")
  static boolean raiseLevel(@Parameters(paramLabel = "LEVEL") long level, @Mixin Target.Json target)
      throws InterruptedException {
    return new ClusterCommands(target)
        .change(
            "raise-level?level=" + level, "the cluster may write the formats of level " + level);
  }

  @Command(name = "resume")
  static boolean resume(@Mixin Target.Json target) throws InterruptedException {
    return new ClusterCommands(target).change("resume", "the cluster is resumed");
  }

  /** Returns an argument if it is a node id. */
  static String nodeId(String argument) {
    if (!argument.matches("[A-Za-z0-9_-]{1,64}")) {
      throw new BadArgumentException(
          "'"
              + argument
              + "' is no node id, which consists of 1 to 64 letters, digits, '-' and '_'");
    }
    return argument;
  }

  boolean nodes() throws InterruptedException {
    Optional<JsonNode> report = report(true);
    report.ifPresent(
        all -> (json ? List.of(all.toString()) : NodeTable.lines(all)).forEach(output::say));
    return report.isPresent();
  }

  /**
   * Has a node leave, and waits until it has: a command that is cut off changes nothing in that.
   */
  boolean leave(String node, boolean force) throws InterruptedException {
    if (!change("leave?node=" + node + (force ? "&force=true" : ""), node + " is to leave")) {
      return false;
    }
    Departure departure = new Departure(node, seconds());
    while (true) {
      Departure.Look look = departure.look(report(false).orElse(null), seconds());
      if (look.state() == Departure.State.GIVEN_UP) {
        output.complain(look.line());
        return false;
      } else if (!json && !look.line().isEmpty()) {
        output.say(look.line());
      }
      if (look.state() == Departure.State.DONE) {
        return true;
      }
      pause();
    }
  }

  private static long seconds() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
  }

  static void pause() throws InterruptedException {
    var unused = new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Asks for a change. A refusal is that of the whole cluster; a node that cannot tell is no reason
   * not to ask the next one.
   *
   * @param request path and parameters below {@code /cluster/}
   * @param done the result in words
   */
  boolean change(String request, String done) throws InterruptedException {
    boolean inDoubt = false;
    for (String address : nodes) {
      try (NodeClient.Answer answer = client.post(address, "/cluster/" + request)) {
        String message = answer.message();
        if (answer.status() == 200) {
          output.say(json ? message : done);
          return true;
        }
        output.complain(address + ": " + text(answer.status(), message));
        if (answer.status() == REFUSED) {
          if (json) {
            output.say(message);
          }
          break;
        }
        // A proxy in between may fail after it has passed the request on.
        inDoubt |= answer.status() >= 500 && !message.startsWith("{\"error\":\"refused\"");
      } catch (IOException e) {
        output.complain(address, e);
        inDoubt |= !NodeClient.wasNotSent(e);
      }
    }
    if (inDoubt) {
      output.complain(
          "an attempt got no definite answer, so the change may have been made: 'nodes' shows"
              + " whether it was");
    }
    return false;
  }

  /** The sentence in an answer that is no success. */
  static String text(int status, String message) {
    if (status == UNKNOWN_PATH) {
      return "it does not know this command: it runs an older release, or is no node, or the"
          + " address lacks the path of its routes";
    }
    try {
      String said = MAPPER.readTree(message).path("message").asText();
      return said.isEmpty() ? status + " " + message : said;
    } catch (IOException e) {
      return status + " " + message;
    }
  }

  private Optional<JsonNode> report(boolean complains) throws InterruptedException {
    for (String address : nodes) {
      try (NodeClient.Answer answer = client.get(address, "/cluster/nodes")) {
        if (answer.status() == 200) {
          return Optional.of(MAPPER.readTree(answer.body()));
        } else if (complains) {
          output.complain(address + ": " + text(answer.status(), answer.message()));
        }
      } catch (IOException e) {
        if (complains) {
          output.complain(address, e);
        }
      }
    }
    return Optional.empty();
  }
}
