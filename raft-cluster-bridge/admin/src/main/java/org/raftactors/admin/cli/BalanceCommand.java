package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Shows, begins and stops the moves that spread replicas evenly. */
final class BalanceCommand implements Subcommand {

  private static final String PATH = "/cluster/balance";
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Looks without a change and without an open plan, until nobody waits any more. */
  private static final int MOST_IDLE_LOOKS = 600;

  /** The end that a watch waits for. */
  interface Goal {
    boolean isReached(JsonNode placement) throws InterruptedException;
  }

  @Override
  public String name() {
    return "balance";
  }

  @Override
  public String usage() {
    return "balance [on|off] [--dry-run] [--watch] [--json] [--nodes LIST]";
  }

  @Override
  public String help() {
    return """
    lets the cluster spread replicas evenly over zones and nodes, also those that
    were moved by hand, and lists the moves with their reasons. --dry-run only lists
    them. 'off' stops such moves until the next 'balance'; repairs go on.
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context) throws InterruptedException {
    CommandLine line =
        Conversation.parse(name(), arguments, Set.of(), Set.of("--dry-run"), "on or off", 1);
    if (!line.operand().matches("|on|off")) {
      throw new BadArgumentException(
          "balance takes on or off, but there is '" + line.operand() + "'");
    } else if (line.has("--dry-run") && !line.operand().isEmpty()) {
      throw new BadArgumentException(
          "--dry-run switches nothing " + line.operand() + ": give one of them");
    }
    Conversation cluster = new Conversation(context, line);
    boolean on = !line.operand().equals("off");
    if (!line.has("--dry-run")) {
      Conversation.Reply decision = cluster.post(PATH + "?enabled=" + on);
      if (!decision.isSuccess()) {
        return cluster.show(decision, none -> List.of());
      }
    }
    return line.has("--watch")
        ? follow(cluster, placement -> on ? isAtRest(placement) : placement.path("plans").isEmpty())
        : cluster.show(cluster.get(PATH), PartitionText::placement);
  }

  /** Shows what is new about the moves, until a goal is reached or no move can begin. */
  static boolean follow(Conversation cluster, Goal goal) throws InterruptedException {
    List<String> before = List.of();
    int idle = 0;
    for (Conversation.Reply reply = cluster.get(PATH);
        cluster.show(reply, onlyAsJson -> List.of());
        reply = cluster.poll(PATH, PAUSE)) {
      List<String> lines = PartitionText.placement(reply.body());
      lines.stream().filter(Predicate.not(Set.copyOf(before)::contains)).forEach(cluster::remark);
      idle = lines.equals(before) && reply.body().path("plans").isEmpty() ? idle + 1 : 0;
      before = lines;
      if (goal.isReached(reply.body())) {
        return true;
      } else if (isAtRest(reply.body()) || idle == MOST_IDLE_LOOKS) {
        return cluster.fail(
            "no further replica can move now: 'explain' says what to do. The cluster goes on by"
                + " itself when it can");
      }
    }
    return false;
  }

  private static boolean isAtRest(JsonNode placement) {
    return placement.path("plans").isEmpty()
        && placement.path("steps").isEmpty()
        && placement
            .path("waits")
            .valueStream()
            .noneMatch(each -> each.path("passing").asBoolean());
  }
}
