package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows, begins and stops the moves that spread replicas evenly. */
final class BalanceCommand {

  private static final String PATH = "/cluster/balance";
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Looks without a change and without an open plan, until nobody waits any more. */
  private static final int MOST_IDLE_LOOKS = 600;

  /** The end that a watch waits for. */
  interface Goal {
    boolean isReached(JsonNode placement) throws InterruptedException;
  }

  private BalanceCommand() {}

  @Command(name = "balance")
  static boolean balance(
      @Parameters(paramLabel = "on|off", arity = "0..1") Optional<String> operand,
      @Option(names = "--dry-run") boolean dryRun,
      @Mixin Target.Watched target)
      throws InterruptedException {
    String mode = operand.orElse("");
    if (!mode.matches("|on|off")) {
      throw new BadArgumentException("balance takes on or off, but there is '" + mode + "'");
    } else if (dryRun && !mode.isEmpty()) {
      throw new BadArgumentException("--dry-run switches nothing " + mode + ": give one of them");
    }
    Conversation cluster = new Conversation(target);
    boolean on = !mode.equals("off");
    if (!dryRun) {
      Conversation.Reply decision = cluster.post(PATH + "?enabled=" + on);
      if (!decision.isSuccess()) {
        return cluster.show(decision, none -> List.of());
      }
    }
    return target.watch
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
        && JsonArrays.stream(placement.path("waits"))
            .noneMatch(each -> each.path("passing").asBoolean());
  }
}
