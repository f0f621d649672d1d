package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, pauses and cancels the calls to other systems. */
final class CallCommands {

  private CallCommands() {}

  @Command(name = "calls")
  static boolean list(
      @Option(names = "--kind", paramLabel = "KIND") Optional<String> kind,
      @Option(names = "--older-than", paramLabel = "TIME") Optional<Duration> age,
      @Option(names = "--all") boolean all,
      @Option(names = "--page", paramLabel = "PAGE") Optional<String> first,
      @Mixin Target.Json target)
      throws InterruptedException {
    Conversation cluster = new Conversation(target);
    String path = "/raft/calls?limit=" + (all ? 1_000 : 100) + selection(kind, age);
    Optional<String> page = first;
    boolean isEmpty = true;
    do {
      Conversation.Reply reply = cluster.get(path + parameter("page", page));
      if (!reply.isSuccess()) {
        return cluster.show(reply, CallCommands::table);
      }
      page = Optional.ofNullable(reply.body().path("next").textValue());
      if (!reply.body().path("calls").isEmpty() || (isEmpty && page.isEmpty())) {
        cluster.show(reply, CallCommands::table);
        isEmpty = false;
      }
    } while (page.isPresent() && (all || isEmpty));
    page.ifPresent(next -> cluster.remark("For more, add --all, or --page " + next));
    return true;
  }

  private static String selection(Optional<String> kind, Optional<Duration> age) {
    return parameter("kind", kind) + parameter("older-than-millis", age.map(Duration::toMillis));
  }

  static String parameter(String name, Optional<?> value) {
    return value.map(it -> "&" + name + "=" + Conversation.encode(it.toString())).orElse("");
  }

  private static List<String> table(JsonNode page) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PARTITION", "KEY", "ID", "KIND", "AGE", "DEADLINE"));
    for (JsonNode call : page.path("calls")) {
      Duration age = Duration.ofMillis(call.path("ageMillis").asLong());
      rows.add(
          List.of(
              call.path("partition").asText(),
              Columns.key(call.path("key").asText()),
              call.path("id").asText(),
              Columns.key(call.path("kind").asText()),
              "%sh %sm %ss".formatted(age.toHours(), age.toMinutesPart(), age.toSecondsPart()),
              call.path("deadline").asText("-")));
    }
    return rows.size() == 1 ? List.of("No such call is pending.") : Columns.aligned(rows, 4, 4);
  }

  @Command(name = "pause-calls")
  static boolean pause(@Parameters(paramLabel = "KIND") String kind, @Mixin Target.Json target)
      throws InterruptedException {
    String done = "All nodes have paused the kind. Running attempts finish, and deadlines pass.";
    return MessageCommands.post(
        target, "/cluster/pause-calls?kind=" + Conversation.encode(kind), done);
  }

  @Command(name = "unpause-calls")
  static boolean unpause(@Parameters(paramLabel = "KIND") String kind, @Mixin Target.Json target)
      throws InterruptedException {
    String path = "/cluster/unpause-calls?kind=" + Conversation.encode(kind);
    return MessageCommands.post(target, path, "The kind is not paused any more.");
  }

  @Command(name = "cancel-calls")
  static boolean cancel(
      @Parameters(paramLabel = "KEY", arity = "0..1") Optional<String> key,
      @Parameters(paramLabel = "ID", arity = "0..1") Optional<String> id,
      @Option(names = "--partition", paramLabel = "PARTITION") Optional<PartitionId> in,
      @Option(names = "--kind", paramLabel = "KIND") Optional<String> kind,
      @Option(names = "--older-than", paramLabel = "TIME") Optional<Duration> age,
      @Option(names = "--silently") boolean silently,
      @Mixin Target.Json target)
      throws InterruptedException {
    String one = parameter("key", key) + parameter("id", id);
    one += parameter("partition", in.map(PartitionId::value));
    String many = selection(kind, age);
    if (id.isPresent() ? !many.isEmpty() : !one.isEmpty() || kind.isEmpty() || age.isEmpty()) {
      throw new BadArgumentException("give either KEY and ID, or both --kind and --older-than");
    }
    return cancel(new Conversation(target), "/raft/cancel-calls?silently=" + silently + one + many);
  }

  private static boolean cancel(Conversation cluster, String path) throws InterruptedException {
    long cancelled = 0;
    long left = 0;
    Optional<String> page = Optional.empty();
    Conversation.Reply reply;
    do {
      reply = cluster.post(path + parameter("page", page));
      cancelled += reply.body().path("cancelled").asLong();
      left += reply.body().path("withoutDeadline").asLong();
      page = Optional.ofNullable(reply.body().path("next").textValue());
    } while (page.isPresent());
    String done = "Cancelled calls: " + cancelled + ".";
    if (reply.isSuccess()) {
      ((ObjectNode) reply.body()).put("cancelled", cancelled).put("withoutDeadline", left);
    } else if (cancelled > 0) {
      cluster.remark(done);
    }
    return cluster.show(reply, body -> List.of(done))
        && (left == 0
            || cluster.fail(
                "calls that were left because they have no deadline: %s. To cancel them without a command for their keys, add --silently"
                    .formatted(left)));
  }
}
