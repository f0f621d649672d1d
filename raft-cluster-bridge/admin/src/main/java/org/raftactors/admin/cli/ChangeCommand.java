package org.raftactors.admin.cli;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A command that asks for one change of a partition.
 *
 * @param forms its arguments, a line for each form
 * @param parser reads them
 */
record ChangeCommand(String name, String forms, String help, Function<List<String>, Request> parser)
    implements Subcommand {

  /**
   * A command line that was understood.
   *
   * @param query the parameters of the route that has the command's name
   * @param done the sentence for the end, in which {@code %s} stands for the partition of the
   *     answer
   */
  record Request(CommandLine line, String query, String done) {}

  static final ChangeCommand SPLIT =
      new ChangeCommand(
          "split",
          "PARTITION [--at POSITION]\n--key KEY",
          """
          makes the upper half of a range a new partition, on the same nodes. Or the part
          from a position on (16 hexadecimal digits), or from that of a key.
          """,
          ChangeCommand::split);

  static final ChangeCommand MERGE =
      new ChangeCommand(
          "merge",
          "PARTITION PARTITION",
          """
          makes two neighbours one partition, with the lower number. Requests for the keys
          of the other one wait while its data is copied.
          """,
          ChangeCommand::merge);

  static final ChangeCommand MOVE =
      new ChangeCommand(
          "move",
          "PARTITION --from NODE --to NODE",
          "moves a replica. Balancing leaves it there for an hour by default.\n",
          ChangeCommand::move);

  static final ChangeCommand CREATE =
      new ChangeCommand(
          "create",
          "NAME [--replication-factor N]",
          "makes an empty partition that goes by its name and holds no range of keys.\n",
          ChangeCommand::create);

  static final ChangeCommand REMOVE =
      new ChangeCommand(
          "remove",
          "NAME --yes",
          "removes a named partition, and deletes its data on all nodes.\n",
          ChangeCommand::remove);

  static final ChangeCommand CANCEL =
      new ChangeCommand(
          "cancel",
          "PLAN",
          "gives up the plan of that number: a split, merge, removal or move that still waits.\n",
          ChangeCommand::cancel);

  @Override
  public String usage() {
    return forms
        .lines()
        .map(form -> name + " " + form + " [--watch] [--json] [--nodes LIST]")
        .collect(Collectors.joining("\n"));
  }

  @Override
  public boolean run(List<String> arguments, Context context) throws InterruptedException {
    Request request = parser.apply(arguments);
    Conversation cluster = new Conversation(context, request.line());
    Conversation.Reply first = cluster.post("/cluster/" + name + "?" + request.query());
    Conversation.Reply last =
        request.line().has("--watch") ? PlanCommand.follow(cluster, first) : first;
    String done = request.done().formatted("p" + last.body().path("partition").asText());
    boolean success =
        cluster.show(equals(CANCEL) ? inverted(last) : last, body -> PlanCommand.words(body, done));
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

  private static Request split(List<String> arguments) {
    CommandLine line =
        Conversation.parse(
            "split", arguments, Set.of("--at", "--key"), Set.of(), "one partition", 1);
    String done = "the split is done: %s holds the upper part";
    if (line.has("--key") != line.operands().isEmpty() || (line.has("--key") && line.has("--at"))) {
      throw new BadArgumentException("split needs one partition, or --key alone");
    } else if (line.has("--key")) {
      return new Request(line, "key=" + Conversation.encode(line.text("--key")), done);
    }
    String at = line.has("--at") ? "&at=" + position(line.text("--at")) : "";
    return new Request(line, "partition=" + CommandLine.partition(line.operand()) + at, done);
  }

  private static String position(String value) {
    if (!value.matches("(0x)?[0-9a-fA-F]{16}")) {
      throw new BadArgumentException(
          "--at is '" + value + "', but must have 16 hexadecimal digits, such as 4000000000000000");
    }
    return value.replace("0x", "");
  }

  private static Request merge(List<String> arguments) {
    CommandLine line = parse("merge", arguments, Set.of(), "two partitions", 2);
    return new Request(
        line,
        "partition="
            + CommandLine.partition(line.operand())
            + "&with="
            + CommandLine.partition(line.operands().get(1)),
        "the merge is done: %s holds both ranges");
  }

  private static Request move(List<String> arguments) {
    CommandLine line = parse("move", arguments, Set.of("--from", "--to"), "one partition", 1);
    String from = ClusterCommands.nodeId(line.text("--from"));
    String to = ClusterCommands.nodeId(line.text("--to"));
    return new Request(
        line,
        "partition=%s&from=%s&to=%s".formatted(CommandLine.partition(line.operand()), from, to),
        "%s has a replica on " + to + ", and none on " + from);
  }

  private static Request create(List<String> arguments) {
    String factor = "--replication-factor";
    CommandLine line = parse("create", arguments, Set.of(factor), "one name", 1);
    return new Request(
        line,
        "name="
            + Conversation.encode(line.operand())
            + (line.has(factor) ? "&factor=" + line.number(factor) : ""),
        "the partition of that name is %s");
  }

  private static Request remove(List<String> arguments) {
    CommandLine line =
        Conversation.parse("remove", arguments, Set.of(), Set.of("--yes"), "one name", 1);
    if (line.operands().isEmpty() || !line.has("--yes")) {
      throw new BadArgumentException(
          "remove deletes all data of a partition: it needs the name, and --yes");
    }
    return new Request(line, "name=" + Conversation.encode(line.operand()), "%s is removed");
  }

  private static Request cancel(List<String> arguments) {
    CommandLine line = parse("cancel", arguments, Set.of(), "the number of one plan", 1);
    return new Request(
        line, "plan=" + CommandLine.number("the plan", line.operand()), "the plan is given up");
  }

  private static CommandLine parse(
      String command, List<String> arguments, Set<String> names, String needed, int operands) {
    CommandLine line = Conversation.parse(command, arguments, names, Set.of(), needed, operands);
    if (line.operands().size() < operands) {
      throw new BadArgumentException(command + " needs " + needed);
    }
    return line;
  }
}
