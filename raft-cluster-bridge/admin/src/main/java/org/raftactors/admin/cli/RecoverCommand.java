package org.raftactors.admin.cli;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.cluster.internal.operations.recovery.SurvivorReport;
import org.raftactors.internal.support.monitoring.LogText;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code recover}: makes the survivors of a lost majority a cluster again. */
final class RecoverCommand {

  private static final String LOST = "--lost";
  private static final String ACCEPT = "--accept-loss";
  private static final String OUT = "--out";
  private static final String DRY_RUN = "--dry-run";

  /** The options that say where the data of a survivor is. */
  static final class Survivor {
    @Option(names = "--data-dir", paramLabel = "DIR", required = true)
    Path data = Path.of("");

    @Option(names = "--config", paramLabel = "FILE")
    @Nullable Path config;
  }

  /** The options by which the operator agrees to a plan. */
  static final class Review {
    @Option(names = "--dry-run")
    boolean dryRun;

    @Option(names = "--lost", paramLabel = "NODE,...")
    @Nullable String lost;

    @Option(names = "--accept-loss", paramLabel = "PARTITION,...")
    @Nullable String accepted;

    @Option(names = "--json")
    boolean json;
  }

  private RecoverCommand() {}

  /** Returns the command with its steps, in the order in which an operator takes them. */
  static CommandLine withSteps(CommandLine.IFactory mixins) {
    List<CommandLine> all =
        Stream.of("alone", "collect", "plan", "apply", "clean")
            .map(method -> CommandLine.getCommandMethods(RecoverCommand.class, method).get(0))
            .map(method -> new CommandLine(method, mixins))
            .toList();
    all.subList(1, all.size()).forEach(all.get(0)::addSubcommand);
    return all.get(0);
  }

  @Command(name = "recover")
  static boolean alone(@Mixin Survivor survivor, @Mixin Review line, @Mixin TextOutput output)
      throws IOException {
    Set<PartitionId> accepted = accepted(line);
    ClusterRecovery node = node(survivor);
    RecoveryPlan plan = ClusterRecovery.plan(List.of(node.collect()), accepted);
    boolean confirmed = review(plan, line, output);
    if (confirmed && !line.dryRun) {
      node.apply(plan);
      say(
          line,
          output,
          "recovered: start the node as before, then let new nodes join; periodic backups and a"
              + " standby need new directories");
      say(line, output, Commands.CLUSTER_IS_HELD);
    }
    return confirmed;
  }

  @Command(name = "collect")
  static boolean collect(
      @Mixin Survivor survivor,
      @Option(names = "--out", paramLabel = "REPORT", required = true) Path file,
      @Mixin TextOutput output)
      throws IOException {
    SurvivorReport report = node(survivor).collect();
    write(file, report.toJson());
    output.say(
        "the report of node " + report.node() + " is in " + file + "; keep the node stopped");
    return true;
  }

  @Command(name = "plan")
  static boolean plan(
      @Option(names = "--from", paramLabel = "REPORT,...", required = true) String from,
      @Option(names = "--out", paramLabel = "PLAN") Optional<Path> out,
      @Mixin Review line,
      @Mixin TextOutput output)
      throws IOException {
    Set<PartitionId> accepted = accepted(line);
    Path file =
        line.dryRun ? null : out.orElseThrow(() -> new BadArgumentException(OUT + " is missing"));
    List<SurvivorReport> reports = new ArrayList<>();
    for (String report : list(from)) {
      reports.add(SurvivorReport.read(Values.path("--from", report)));
    }
    RecoveryPlan plan = ClusterRecovery.plan(reports, accepted);
    boolean confirmed = review(plan, line, output);
    if (confirmed && file != null) {
      write(file, plan.toJson());
      say(line, output, "the plan is in " + file + "; apply it on each of " + plan.survivors());
    }
    return confirmed;
  }

  /** Shows a plan, and tells whether the command line agrees to all that it gives up. */
  private static boolean review(RecoveryPlan plan, Review line, TextOutput output) {
    (line.json ? List.of(plan.toJson()) : plan.describe()).forEach(output::say);
    List<String> lost =
        plan.lost().isEmpty() ? List.of("none") : plan.lost().stream().map(NodeId::value).toList();
    String confirmation = LOST + " " + String.join(",", lost);
    if (!plan.unaccepted().isEmpty()) {
      output.complain(
          "nothing was changed: %s would lose data for certain. Find another survivor, restore a backup, or add %s %s"
              .formatted(
                  plan.unaccepted(),
                  ACCEPT,
                  plan.unaccepted().stream()
                      .map(id -> Long.toString(id.value()))
                      .collect(Collectors.joining(","))));
      return false;
    } else if (line.lost != null
        ? !Set.copyOf(list(line.lost)).equals(Set.copyOf(lost))
        : !line.dryRun) {
      output.complain(
          "nothing was changed: this plan needs "
              + confirmation
              + ". If one of these nodes still has its data, collect its report, too, and make a"
              + " plan from all");
      return false;
    } else if (line.dryRun) {
      say(
          line,
          output,
          "dry run: nothing was changed. To go ahead, give "
              + confirmation
              + " in place of "
              + DRY_RUN);
    }
    return true;
  }

  @Command(name = "apply")
  static boolean apply(
      @Option(names = "--plan", paramLabel = "PLAN", required = true) Path file,
      @Mixin Survivor survivor,
      @Option(names = "--dry-run") boolean dryRun,
      @Mixin TextOutput output)
      throws IOException {
    ClusterRecovery node = node(survivor);
    RecoveryPlan plan = RecoveryPlan.read(file);
    if (!(dryRun ? node.check(plan) : node.apply(plan))) {
      output.say("plan " + plan.id() + " was applied here before: nothing was changed");
    } else if (dryRun) {
      plan.describe().forEach(output::say);
      output.say("dry run: the plan can be applied here; nothing was changed");
    } else {
      output.say(
          "plan "
              + plan.id()
              + " is applied here; once it is on each of "
              + plan.survivors()
              + ", start them as before");
      output.say(Commands.CLUSTER_IS_HELD);
    }
    return true;
  }

  @Command(name = "clean")
  static boolean clean(
      @Mixin Survivor survivor,
      @Option(names = "--dry-run") boolean dryRun,
      @Mixin TextOutput output)
      throws IOException {
    ClusterRecovery node = node(survivor);
    output.say(
        dryRun
            ? "dry run: " + node.checkClean() + " logs from before the recovery would be deleted"
            : node.clean() + " logs from before the recovery were deleted");
    return true;
  }

  private static ClusterRecovery node(Survivor survivor) {
    try {
      return ClusterRecovery.of(
          survivor.data,
          survivor.config != null
              ? ConfigFactory.parseFile(
                  survivor.config.toFile(), ConfigParseOptions.defaults().setAllowMissing(false))
              : ConfigFactory.empty());
    } catch (ConfigException | IllegalArgumentException e) {
      throw new BadArgumentException(String.valueOf(LogText.withoutSecrets(e).getMessage()));
    }
  }

  private static Set<PartitionId> accepted(Review line) {
    return line.accepted != null
        ? list(line.accepted).stream()
            .map(id -> Values.partition(ACCEPT, id))
            .collect(Collectors.toSet())
        : Set.of();
  }

  private static List<String> list(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip).toList();
  }

  /** Replaces no file: it may be a plan that some survivors have and others still need. */
  private static void write(Path file, String json) throws IOException {
    try {
      Files.writeString(file, json + "\n", StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    } catch (FileAlreadyExistsException e) {
      throw new IOException(
          file + " exists already: remove it, or give " + OUT + " another name", e);
    }
  }

  private static void say(Review line, TextOutput output, String text) {
    if (!line.json) {
      output.say(text);
    }
  }
}
