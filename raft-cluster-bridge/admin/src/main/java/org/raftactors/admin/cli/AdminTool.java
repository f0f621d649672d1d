package org.raftactors.admin.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.raftactors.cluster.RaftApplication;

/**
 * The operators' command line: shows the nodes and partitions of a cluster, splits, merges and
 * moves partitions, lets nodes go, has them take snapshots, makes, verifies and restores backups.
 * Nodes are asked by way of their {@link org.raftactors.admin.http.AdminRoutes}.
 *
 * <p>Runs as a program of its own, {@code raft-admin}, or within another one that has a name and
 * nodes of its own.
 */
public final class AdminTool {

  private static final String USAGE =
      """
      Usage: PROGRAM status [--nodes LIST]
             PROGRAM backup --out FILE [--nodes LIST]
             PROGRAM restore --from FILE --data-dir DIR
             PROGRAM snapshot --partition N [--nodes LIST]
             PROGRAM nodes [--json] [--nodes LIST]
             PROGRAM leave NODE [--force] [--json] [--nodes LIST]
             PROGRAM stay|undrain NODE [--json] [--nodes LIST]
             PROGRAM replicate N [--json] [--nodes LIST]
      MORE_USAGE
        status    shows the partitions of every node.
        backup    writes all data of a running cluster to a file: everything that was acknowledged
                  before the command began, and perhaps some of what came after. Made by the first
                  node that can; the others are tried if it cannot go on. Writes go on meanwhile.
        restore   makes a node of a new cluster begin with a backup. To be run for each initial node
                  of the new cluster, on its machine, before any of them is started; then start
                  them as always, with the same number of partitions as the old cluster. DIR is
                  where the node keeps its data, and must be empty: nothing is restored over data.
                  The new cluster has an id of its own and may have other nodes and another number
                  of them. A cluster in which only some nodes were restored does not come into
                  being.
        snapshot  has each node that is named write a snapshot of its replica of a partition now.

        nodes     shows the nodes of the cluster: how many partitions each has a replica of, how
                  many it leads, how many of its replicas have caught up, how many entries they have
                  to apply, and since when the node cannot be reached.
        leave     lets a node go for good, and waits until it has left: its replicas move to other
                  nodes, then it stops. Cut off, it goes on by itself; repeated, it waits again.
                  With --force also if each partition has fewer replicas from then on.
        stay      keeps a node that is leaving.
        undrain   lets a node lead partitions again.
        replicate changes the number of replicas of each partition, which begins as the number of
                  initial nodes. More are made as soon as there are nodes for them.

      MORE_HELP
        NODE is a node id, such as n1, and PARTITION a number, such as 3 or p3. Commands for the
        cluster ask the first node that can answer.

        --json         prints the answer as JSON
        --watch        goes on until the change has ended, and prints what is new; with --json, an
                       object a line. Ctrl-C ends only the watching
        --nodes LIST   http://HOST:PORT,...; VARIABLE in the environment sets the default, now
                       NODES
        --help         prints this

        RAFT_CA in the environment names a PEM file with the CAs of https:// nodes. RAFT_TOKEN is the
        token, or RAFT_TOKEN_FILE names a file with it.

      Exit status, with a line on stderr for each but 0:
         0  done
         1  not done: refused, given up, damaged, or no node could; or not known, as the line says
         2  bad command line
      """;

  private static final List<Subcommand> SUBCOMMANDS =
      List.of(
          new ExplainCommand(),
          new PartitionsCommand(),
          ChangeCommand.SPLIT,
          ChangeCommand.MERGE,
          ChangeCommand.MOVE,
          ChangeCommand.CREATE,
          ChangeCommand.REMOVE,
          ChangeCommand.CANCEL,
          new PlanCommand(),
          new BalanceCommand(),
          new FactorCommand(),
          new DrainCommand(),
          new ReadyCommand(),
          new RecoverCommand(),
          new ArchiveCommand(),
          new StandbyCommand(),
          new VerifyCommand(),
          new InspectCommand());

  private static final int DONE = 0;
  private static final int FAILED = 1;
  private static final int BAD = 2;

  private final String program;
  private final String variable;
  private final String nodes;
  private final List<Subcommand> subcommands;

  /**
   * Makes a tool.
   *
   * @param program its name, for its messages
   * @param variable the environment variable that names the nodes, for its messages
   * @param nodes the nodes to ask unless the command line names others, as in {@code
   *     http://n1:8081,http://n2:8081}; empty if there are none
   */
  public AdminTool(String program, String variable, String nodes) {
    this(program, variable, nodes, SUBCOMMANDS);
  }

  private AdminTool(String program, String variable, String nodes, List<Subcommand> subcommands) {
    this.program = program;
    this.variable = variable;
    this.nodes = nodes;
    this.subcommands = subcommands;
  }

  /**
   * Adds the command {@code get}, which reads a key from a stopped node's data as of an index.
   *
   * @param application its factory must give a state machine with storage of its own an empty
   *     place, never that of a node
   * @param query makes the query for a key
   * @param result turns the answer into a text, number, list, map or record, which is printed as
   *     JSON
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a tool with that command as well
   */
  public <C, Q, R> AdminTool withGet(
      RaftApplication<C, Q, R> application, Function<String, Q> query, Function<R, Object> result) {
    List<Subcommand> more = new ArrayList<>(SUBCOMMANDS);
    more.add(new GetCommand<>(application, query, result));
    return new AdminTool(program, variable, nodes, more);
  }

  /**
   * Runs one command as {@code raft-admin} and exits with its status.
   *
   * @param arguments see {@code --help}
   * @throws InterruptedException if the thread is interrupted
   */
  public static void main(String[] arguments) throws InterruptedException {
    String nodes = System.getenv().getOrDefault("RAFT_NODES", "");
    System.exit(
        new AdminTool("raft-admin", "RAFT_NODES", nodes)
            .run(List.of(arguments), System.out, System.err));
  }

  /**
   * Runs one command.
   *
   * @param arguments see {@code --help}
   * @param out for results
   * @param err for problems, a line each
   * @return 0 if it was done, 1 if not, 2 if the command line is a bad one
   * @throws InterruptedException if the thread is interrupted
   */
  public int run(List<String> arguments, PrintStream out, PrintStream err)
      throws InterruptedException {
    TextOutput output = new TextOutput(program, out, err);
    try {
      if (arguments.contains("--help")) {
        out.print(
            usage()
                .replace("PROGRAM", program)
                .replace("VARIABLE", variable)
                .replace("NODES\n", (nodes.isBlank() ? "none" : nodes) + "\n"));
        return DONE;
      }
      return run(arguments, new Commands(output)) ? DONE : FAILED;
    } catch (BadArgumentException e) {
      output.complain(e.getMessage() + " (--help shows all commands)");
      return BAD;
    } catch (IOException e) {
      output.complain(TextOutput.reason(e));
      return FAILED;
    } finally {
      out.flush();
    }
  }

  private boolean run(List<String> arguments, Commands commands)
      throws IOException, InterruptedException {
    List<String> ordered = commandFirst(arguments);
    String command = ordered.isEmpty() ? "" : ordered.get(0);
    List<String> rest = ordered.isEmpty() ? List.of() : ordered.subList(1, ordered.size());
    switch (command) {
      case "status" -> {
        return commands.status(nodes(new CommandLine(command, rest, Set.of("--nodes"))));
      }
      case "backup" -> {
        CommandLine line = new CommandLine(command, rest, Set.of("--out", "--nodes"));
        return commands.backup(line.path("--out"), nodes(line));
      }
      case "restore" -> {
        CommandLine line = new CommandLine(command, rest, Set.of("--from", "--data-dir"));
        return commands.restore(line.path("--from"), line.path("--data-dir"));
      }
      case "snapshot" -> {
        CommandLine line = new CommandLine(command, rest, Set.of("--partition", "--nodes"));
        return commands.snapshot(line.number("--partition"), nodes(line));
      }
      case "nodes" -> {
        return cluster(line(command, rest, ""), commands).nodes();
      }
      case "leave", "stay", "undrain" -> {
        CommandLine line = line(command, rest, "the id of one node");
        return change(command, line, cluster(line, commands));
      }
      case "replicate" -> {
        CommandLine line = line(command, rest, "one number of replicas");
        long factor = CommandLine.number("the number of replicas", line.operand());
        return cluster(line, commands)
            .change(
                "replicate?factor=" + factor, "each partition is to have " + factor + " replicas");
      }
      default -> {
        return subcommand(command)
            .run(rest, new Subcommand.Context(commands.output(), this::nodes));
      }
    }
  }

  private Subcommand subcommand(String name) {
    return subcommands.stream()
        .filter(command -> command.name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new BadArgumentException("'" + name + "' is not a command of " + program));
  }

  private String usage() {
    StringBuilder forms = new StringBuilder();
    StringBuilder help = new StringBuilder();
    for (Subcommand command : subcommands) {
      command.usage().lines().forEach(form -> forms.append("       PROGRAM " + form + "\n"));
      String name = command.name() + (command.name().length() > 9 ? "\n" + " ".repeat(11) : "");
      help.append("  %-9s %s".formatted(name, command.help().indent(12).stripLeading()));
    }
    return USAGE.replace("MORE_USAGE", forms).replace("MORE_HELP", help);
  }

  /** Puts what many write before the command behind it. */
  private static List<String> commandFirst(List<String> arguments) {
    int first = 0;
    while (first < arguments.size()
        && Set.of("--json", "--force", "--watch", "--nodes").contains(arguments.get(first))) {
      first += arguments.get(first).equals("--nodes") ? 2 : 1;
    }
    if (first >= arguments.size()) {
      return arguments;
    }
    List<String> ordered = new ArrayList<>(arguments.subList(first, arguments.size()));
    ordered.addAll(arguments.subList(0, first));
    return ordered;
  }

  private static CommandLine line(String command, List<String> arguments, String needed) {
    Set<String> switches = command.equals("leave") ? Set.of("--json", "--force") : Set.of("--json");
    return new CommandLine(command, arguments, Set.of("--nodes"), switches, needed);
  }

  private static boolean change(String command, CommandLine line, ClusterCommands cluster)
      throws InterruptedException {
    String node = ClusterCommands.nodeId(line.operand());
    String request = command + "?node=" + node;
    return switch (command) {
      case "leave" -> cluster.leave(node, line.has("--force"));
      case "stay" -> cluster.change(request, node + " stays");
      default -> cluster.change(request, node + " may lead partitions again");
    };
  }

  private ClusterCommands cluster(CommandLine line, Commands commands) {
    return new ClusterCommands(commands.output(), nodes(line), line.has("--json"));
  }

  private List<String> nodes(CommandLine line) {
    if (line.has("--nodes")) {
      return NodeAddresses.parse("--nodes", line.text("--nodes"));
    }
    if (nodes.isBlank()) {
      throw new BadArgumentException("--nodes is missing, and " + variable + " names none");
    }
    return NodeAddresses.parse(variable, nodes);
  }
}
