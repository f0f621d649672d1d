package org.raftactors.admin.cli;

import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.internal.support.monitoring.LogText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that ask for one change of a partition. */
final class ChangeCommand {

  private ChangeCommand() {}

  @Command(name = "split")
  static boolean split(
      @Parameters(paramLabel = "PARTITION", arity = "0..1") Optional<PartitionId> partition,
      @Option(names = "--at", paramLabel = "POSITION") Optional<String> at,
      @Option(names = "--key", paramLabel = "KEY") Optional<String> key,
      @Mixin Target.Watched target)
      throws InterruptedException {
    if (key.isPresent() == partition.isPresent() || (key.isPresent() && at.isPresent())) {
      throw new BadArgumentException("split needs one partition, or --key alone");
    }
    String query =
        key.isPresent()
            ? "key=" + Conversation.encode(key.get())
            : "partition="
                + partition.orElseThrow().value()
                + at.map(text -> "&at=" + position(text)).orElse("");
    return ask(target, "split?" + query, "the split is done: %s holds the upper part");
  }

  @Command(name = "merge")
  static boolean merge(
      @Parameters(paramLabel = "PARTITION") PartitionId partition,
      @Parameters(paramLabel = "PARTITION") PartitionId other,
      @Mixin Target.Watched target)
      throws InterruptedException {
    return ask(
        target,
        "merge?partition=" + partition.value() + "&with=" + other.value(),
        "the merge is done: %s holds both ranges");
  }

  @Command(name = "move")
  static boolean move(
      @Parameters(paramLabel = "PARTITION") PartitionId partition,
      @Option(names = "--from", paramLabel = "NODE", required = true) String from,
      @Option(names = "--to", paramLabel = "NODE", required = true) String to,
      @Mixin Target.Watched target)
      throws InterruptedException {
    return ask(
        target,
        "move?partition=%s&from=%s&to=%s"
            .formatted(partition.value(), ClusterCommands.nodeId(from), ClusterCommands.nodeId(to)),
        "%s has a replica on " + to + ", and none on " + from);
  }

  @Command(name = "create")
  static boolean create(
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--replication-factor", paramLabel = "N") Optional<Long> factor,
      @Mixin Target.Watched target)
      throws InterruptedException {
    if (name.contains("\uFFFD")) {
      throw new BadArgumentException(
          LogText.key(name) + " is not text in this locale: use one with UTF-8");
    }
    return ask(
        target,
        "create?name=" + Conversation.encode(name) + factor.map(n -> "&factor=" + n).orElse(""),
        "the partition of that name is %s");
  }

  @Command(name = "remove")
  static boolean remove(
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--yes") boolean yes,
      @Mixin Target.Watched target)
      throws InterruptedException {
    if (!yes) {
      throw new BadArgumentException(
          "remove deletes all data of a partition: it needs the name, and --yes");
    }
    return ask(target, "remove?name=" + Conversation.encode(name), "%s is removed");
  }

  @Command(name = "cancel")
  static boolean cancel(@Parameters(paramLabel = "PLAN") long plan, @Mixin Target.Watched target)
      throws InterruptedException {
    return ask(target, "cancel?plan=" + plan, "the plan is given up");
  }

  /** Asks for a change. In the sentence for its end, {@code %s} stands for the partition. */
  private static boolean ask(Target.Watched target, String request, String sentence)
      throws InterruptedException {
    Conversation cluster = new Conversation(target);
    Conversation.Reply first = cluster.post("/cluster/" + request);
    Conversation.Reply last = target.watch ? PlanCommand.follow(cluster, first) : first;
    String done = sentence.replace("%s", "p" + last.body().path("partition").asText());
    boolean success =
        cluster.show(
            request.startsWith("cancel") ? inverted(last) : last,
            body -> PlanCommand.words(body, done));
    if (last.body().has("plan")) {
      cluster.remark(
          "It goes on by itself: 'plan %s --watch' follows it."
              .formatted(last.body().at("/plan/id")));
    }
    return success;
  }

  /** A cancellation has succeeded if its plan has not. */
  private static Conversation.Reply inverted(Conversation.Reply plan) {
    if (plan.body().path("error").asText().equals("given-up")) {
      return new Conversation.Reply(200, plan.body(), "");
    }
    return plan.status() == 200
        ? new Conversation.Reply(409, plan.body(), "it was too late: the plan was carried out")
        : plan;
  }

  private static String position(String value) {
    if (!value.matches("(0x)?[0-9a-fA-F]{16}")) {
      throw new BadArgumentException(
          "--at is '" + value + "', but must have 16 hexadecimal digits, such as 4000000000000000");
    }
    return value.replace("0x", "");
  }
}
