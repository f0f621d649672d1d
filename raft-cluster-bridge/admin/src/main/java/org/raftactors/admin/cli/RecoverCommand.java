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
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.recovery.ClusterRecovery;
import org.raftactors.cluster.recovery.RecoveryPlan;
import org.raftactors.cluster.recovery.SurvivorReport;

/** The command {@code recover}: makes the survivors of a lost majority a cluster again. */
final class RecoverCommand implements Subcommand {

  private static final String DATA = "--data-dir";
  private static final String CONFIG = "--config";
  private static final String LOST = "--lost";
  private static final String ACCEPT = "--accept-loss";
  private static final String OUT = "--out";
  private static final String DRY_RUN = "--dry-run";
  private static final String JSON = "--json";

  @Override
  public String name() {
    return "recover";
  }

  @Override
  public String usage() {
    return """
    recover --data-dir DIR --dry-run|--lost NODES [--accept-loss N,...] [--json]
    recover collect --data-dir DIR --out REPORT
    recover plan --from REPORT,... --dry-run|--lost NODES --out PLAN [--json]
    recover apply --plan PLAN --data-dir DIR [--dry-run]
    recover clean --data-dir DIR [--dry-run]
    """;
  }

  @Override
  public String help() {
    return """
    makes stopped survivors a cluster again after a majority was lost for good.
    Acknowledged writes may be lost: --dry-run says which, and changes nothing.
    The first form is for a single survivor. With several, collect a report on each,
    make one plan from all reports, and apply it on each. --lost confirms the nodes
    that never take part again (n2,n3, or none). --accept-loss, also for plan, names
    partitions that may go on although no sound replica is left. clean deletes the
    logs from before the recovery, once the partitions have replicas again. Beside
    --data-dir, --config FILE gives the node's settings of store and snapshots.
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context) throws IOException {
    List<String> rest = new ArrayList<>(arguments);
    String step = rest.isEmpty() || rest.get(0).startsWith("-") ? "" : rest.remove(0);
    String command = ("recover " + step).strip();
    TextOutput output = context.output();
    return switch (step) {
      case "" ->
          alone(
              new CommandLine(
                  command, rest, Set.of(DATA, CONFIG, LOST, ACCEPT), Set.of(DRY_RUN, JSON), ""),
              output);
      case "collect" -> collect(new CommandLine(command, rest, Set.of(DATA, CONFIG, OUT)), output);
      case "plan" ->
          plan(
              new CommandLine(
                  command, rest, Set.of("--from", LOST, ACCEPT, OUT), Set.of(DRY_RUN, JSON), ""),
              output);
      case "apply" ->
          apply(
              new CommandLine(command, rest, Set.of("--plan", DATA, CONFIG), Set.of(DRY_RUN), ""),
              output);
      case "clean" ->
          clean(new CommandLine(command, rest, Set.of(DATA, CONFIG), Set.of(DRY_RUN), ""), output);
      default ->
          throw new BadArgumentException(
              "'" + step + "' is no step of recover: there are collect, plan, apply and clean");
    };
  }

  private static boolean alone(CommandLine line, TextOutput output) throws IOException {
    Set<PartitionId> accepted = accepted(line);
    ClusterRecovery node = node(line);
    RecoveryPlan plan = ClusterRecovery.plan(List.of(node.collect()), accepted);
    boolean confirmed = review(plan, line, output);
    if (confirmed && !line.has(DRY_RUN)) {
      node.apply(plan);
      say(
          line,
          output,
          "recovered: start the node as before, then let new nodes join; archive and standby need"
              + " new directories");
    }
    return confirmed;
  }

  private static boolean collect(CommandLine line, TextOutput output) throws IOException {
    Path file = line.path(OUT);
    SurvivorReport report = node(line).collect();
    write(file, report.toJson());
    output.say(
        "the report of node " + report.node() + " is in " + file + "; keep the node stopped");
    return true;
  }

  private static boolean plan(CommandLine line, TextOutput output) throws IOException {
    Set<PartitionId> accepted = accepted(line);
    Path file = line.has(DRY_RUN) ? null : line.path(OUT);
    List<SurvivorReport> reports = new ArrayList<>();
    for (String report : list(line, "--from")) {
      reports.add(SurvivorReport.read(CommandLine.path("--from", report)));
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
  private static boolean review(RecoveryPlan plan, CommandLine line, TextOutput output) {
    (line.has(JSON) ? List.of(plan.toJson()) : plan.describe()).forEach(output::say);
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
    } else if (line.has(LOST)
        ? !Set.copyOf(list(line, LOST)).equals(Set.copyOf(lost))
        : !line.has(DRY_RUN)) {
      output.complain(
          "nothing was changed: this plan needs "
              + confirmation
              + ". If one of these nodes still has its data, collect its report, too, and make a"
              + " plan from all");
      return false;
    } else if (line.has(DRY_RUN)) {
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

  private static boolean apply(CommandLine line, TextOutput output) throws IOException {
    ClusterRecovery node = node(line);
    RecoveryPlan plan = RecoveryPlan.read(line.path("--plan"));
    if (!(line.has(DRY_RUN) ? node.check(plan) : node.apply(plan))) {
      output.say("plan " + plan.id() + " was applied here before: nothing was changed");
    } else if (line.has(DRY_RUN)) {
      plan.describe().forEach(output::say);
      output.say("dry run: the plan can be applied here; nothing was changed");
    } else {
      output.say(
          "plan "
              + plan.id()
              + " is applied here; once it is on each of "
              + plan.survivors()
              + ", start them as before");
    }
    return true;
  }

  private static boolean clean(CommandLine line, TextOutput output) throws IOException {
    ClusterRecovery node = node(line);
    output.say(
        line.has(DRY_RUN)
            ? "dry run: " + node.checkClean() + " logs from before the recovery would be deleted"
            : node.clean() + " logs from before the recovery were deleted");
    return true;
  }

  private static ClusterRecovery node(CommandLine line) {
    try {
      return ClusterRecovery.of(
          line.path(DATA),
          line.has(CONFIG)
              ? ConfigFactory.parseFile(
                  line.path(CONFIG).toFile(), ConfigParseOptions.defaults().setAllowMissing(false))
              : ConfigFactory.empty());
    } catch (ConfigException | IllegalArgumentException e) {
      throw new BadArgumentException(String.valueOf(e.getMessage()));
    }
  }

  private static Set<PartitionId> accepted(CommandLine line) {
    return line.has(ACCEPT)
        ? list(line, ACCEPT).stream()
            .map(id -> new PartitionId(CommandLine.number(ACCEPT, id.replaceFirst("^p", ""))))
            .collect(Collectors.toSet())
        : Set.of();
  }

  private static List<String> list(CommandLine line, String name) {
    return Stream.of(line.text(name).split(",", -1)).map(String::strip).toList();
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

  private static void say(CommandLine line, TextOutput output, String text) {
    if (!line.has(JSON)) {
      output.say(text);
    }
  }
}
