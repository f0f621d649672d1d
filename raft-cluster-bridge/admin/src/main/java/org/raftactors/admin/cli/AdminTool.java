package org.raftactors.admin.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.admin.internal.commandline.CommandLines;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The operators' command line: shows the nodes and partitions of a cluster, splits, merges and
 * moves partitions, lets nodes go, has them take snapshots, makes, verifies and restores backups.
 * Nodes are asked by way of their {@link org.raftactors.admin.http.AdminRoutes}.
 *
 * <p>Runs as a program of its own, {@code raft-admin}, or within another one that has a name and
 * nodes of its own.
 *
 * <p>{@code log-archive restore} and {@code check} need your state machines from {@code
 * withApplications} for an application that does not record, for points from before a switch to
 * recording, and for an application that has neither a write nor a base. {@code JournalAdmin} has
 * those of the journal, except in the mode {@code beside}. Such a state machine needs snapshots,
 * and its commands must keep their effect for {@code keep} plus {@code base-every}.
 *
 * <p>A restore that reaches other writes than the replicas did writes no backup, exits with 1, and
 * names an earlier point. As a last resort, {@code --accept-other-writes} gives the differing
 * state. A state on the heap is compared only if it calls {@code ApplyContext.wrote}.
 */
public final class AdminTool {

  /** The classes whose static methods are commands. */
  private static final List<Class<?>> COMMANDS =
      List.of(
          ArchiveCommand.class,
          BalanceCommand.class,
          CallCommands.class,
          ChangeCommand.class,
          ClusterCommands.class,
          Commands.class,
          ExplainCommand.class,
          FactorCommand.class,
          GetCommand.class,
          InspectCommand.class,
          MessageCommands.class,
          PartitionsCommand.class,
          PlanCommand.class,
          PurgeCommand.class,
          ReadinessWait.class,
          RowsCommand.class,
          HistoryCommand.class,
          TransferCommand.class,
          VerifyCommand.class,
          ViewCommands.class);

  private static final int DONE = 0;
  private static final int FAILED = 1;
  private static final int BAD = 2;

  private final String program;
  private final String variable;
  private final String nodes;
  private final @Nullable GetCommand<?, ?, ?> get;
  private final List<Callable<Boolean>> added;
  private final Map<Optional<String>, RaftApplication<?, ?, ?>> applications;

  /**
   * Makes a tool.
   *
   * @param program its name, for its messages
   * @param variable the environment variable that names the nodes, for its messages
   * @param nodes the nodes to ask unless the command line names others, as in {@code
   *     http://n1:8081,http://n2:8081}; empty if there are none
   */
  public AdminTool(String program, String variable, String nodes) {
    this(program, variable, nodes, null, List.of(), Map.of());
  }

  private AdminTool(
      String program,
      String variable,
      String nodes,
      @Nullable GetCommand<?, ?, ?> get,
      List<Callable<Boolean>> added,
      Map<Optional<String>, RaftApplication<?, ?, ?>> applications) {
    this.program = program;
    this.variable = variable;
    this.nodes = nodes;
    this.get = get;
    this.added = added;
    this.applications = applications;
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
    return new AdminTool(
        program,
        variable,
        nodes,
        new GetCommand<>(application, query, result),
        added,
        applications);
  }

  /**
   * Adds a command of your own, which takes the place of a command with the same name.
   *
   * @param command has picocli's annotations, with a name, a description and at least one option or
   *     operand. It prints its own results and problems, and returns true if it was carried out
   * @return a tool with that command as well
   */
  public AdminTool withCommand(Callable<Boolean> command) {
    var all = Stream.concat(added.stream(), Stream.of(command)).toList();
    return new AdminTool(program, variable, nodes, get, all, applications);
  }

  /**
   * Gives {@code log-archive restore} and {@code log-archive check} the state machines with which
   * they replay the archived commands. Each call of a factory must give a state machine with
   * storage of its own a new and empty place, never that of a node. For a {@code DiskMachine}, use
   * the factory of {@code StateStore.temporary}.
   *
   * <p>If the replicated journal runs beside the main application, add the applications of {@code
   * RaftPersistence.applicationsForReplay}. The tool replays one partition at a time. Give it the
   * heap of a node, because it keeps the results for retries in a quarter of its heap. The check
   * compares what the commands have written only if the state machine reports its writes, as a
   * {@code DiskMachine} always does.
   *
   * @param main the application that the nodes are started with
   * @param named the named applications of the cluster
   * @return a tool that can restore and check the log archive of such a cluster
   */
  public AdminTool withApplications(
      RaftApplication<?, ?, ?> main, List<? extends NamedApplication<?, ?, ?>> named) {
    Map<Optional<String>, RaftApplication<?, ?, ?>> all = new HashMap<>();
    all.put(Optional.empty(), main);
    named.forEach(each -> all.put(Optional.of(each.name()), each.application()));
    return new AdminTool(program, variable, nodes, get, added, all);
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
    List<String> rest = new ArrayList<>(commandFirst(arguments));
    CommandLine command =
        commands(new Target.Defaults(variable, nodes, output), rest.isEmpty() ? "" : rest.get(0));
    while (!rest.isEmpty() && command.getSubcommands().containsKey(rest.get(0))) {
      command = Objects.requireNonNull(command.getSubcommands().get(rest.remove(0)));
    }
    try {
      if (asksForHelp(command.getCommandSpec(), arguments)) {
        out.print(
            CommandLines.help(command)
                .replace("{variable}", variable)
                .replace(
                    "{nodes}", nodes.isBlank() ? "none" : nodes.replaceAll("(?s).*@", "***@")));
        return DONE;
      }
      return run(command, rest, output) ? DONE : FAILED;
    } catch (BadArgumentException e) {
      output.complain(
          e.getMessage() + " (see '" + command.getCommandSpec().qualifiedName() + " --help')");
      return BAD;
    } catch (IOException e) {
      output.complain(TextOutput.reason(e));
      return FAILED;
    } finally {
      out.flush();
    }
  }

  /**
   * The argument after {@code --} is an operand, and that after a required option for a key is a
   * key.
   */
  private static boolean asksForHelp(CommandSpec command, List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      var option = command.optionsMap().get(arguments.get(i));
      if (arguments.get(i).equals("--help")) {
        return true;
      } else if (arguments.get(i).equals("--")
          || (option != null && option.required() && option.paramLabel().equals("KEY"))) {
        i++;
      }
    }
    return false;
  }

  private static boolean run(CommandLine command, List<String> arguments, TextOutput output)
      throws IOException, InterruptedException {
    CommandSpec spec = command.getCommandSpec();
    String first = arguments.isEmpty() ? "" : arguments.get(0);
    if (spec.args().isEmpty() || (!spec.subcommands().isEmpty() && first.matches("[^-].*"))) {
      throw new BadArgumentException(
          "'" + CommandLines.withoutValue(first) + "' is not a command of " + spec.qualifiedName());
    }
    try {
      var parsed =
          CommandLines.parse(
              command,
              spec.name().equals("verify") ? VerifyCommand.withFileAsPath(arguments) : arguments);
      DoubtfulArguments.checkLineEnds(spec, arguments, output);
      new CommandLine.RunLast().execute(DoubtfulArguments.check(parsed, output));
      return command.<Boolean>getExecutionResult();
    } catch (CommandLine.ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      } else if (e.getCause() instanceof InterruptedException interruption) {
        throw interruption;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }

  private CommandLine commands(Target.Defaults defaults, String name) {
    CommandLine.IFactory mixins =
        new CommandLine.IFactory() {
          @Override
          public <K> K create(Class<K> type) throws Exception {
            if (Target.class.isAssignableFrom(type)) {
              return type.getDeclaredConstructor(Target.Defaults.class).newInstance(defaults);
            } else if (type == GetCommand.class) {
              return type.cast(Objects.requireNonNull(get));
            }
            return type == TextOutput.class
                ? type.cast(defaults.output())
                : CommandLine.defaultFactory().create(type);
          }
        };
    Map<String, Supplier<CommandLine>> all = new TreeMap<>();
    for (Class<?> owner : COMMANDS) {
      for (Method method : CommandLine.getCommandMethods(owner, null)) {
        all.put(
            method.getAnnotation(CommandLine.Command.class).name(),
            () -> new CommandLine(method, mixins));
      }
    }
    all.put("standby", () -> new CommandLine(new StandbyCommand(), mixins));
    all.put(
        "log-archive",
        () ->
            new CommandLine(new LogArchiveCommand(applications, defaults.output()), mixins)
                .addSubcommand(
                    new CommandLine(
                        CommandLine.getCommandMethods(PointCommand.class, null).get(0), mixins)));
    all.put("recover", () -> RecoverCommand.withSteps(mixins));
    if (get == null) {
      all.remove("get");
    }
    for (Callable<Boolean> own : added) {
      CommandLine command = new CommandLine(own);
      all.put(command.getCommandName(), () -> command);
    }
    // Setting up all commands would slow the start, and only the general help needs them.
    if (all.containsKey(name)) {
      all.keySet().retainAll(List.of(name));
    }
    CommandLine root = new CommandLine(CommandSpec.create().name(program));
    all.values().forEach(command -> root.addSubcommand(command.get()));
    return CommandLines.describe(Values.register(root), AdminTool.class);
  }

  /** Puts what many write before the command behind it. */
  private static List<String> commandFirst(List<String> arguments) {
    int first = 0;
    while (first < arguments.size()
        && arguments.get(first).matches("--json|--force|--watch|--nodes(=.*)?")) {
      first += arguments.get(first).equals("--nodes") ? 2 : 1;
    }
    if (first >= arguments.size()) {
      return arguments;
    }
    List<String> ordered = new ArrayList<>(arguments.subList(first, arguments.size()));
    ordered.addAll(arguments.subList(0, first));
    return ordered;
  }
}
