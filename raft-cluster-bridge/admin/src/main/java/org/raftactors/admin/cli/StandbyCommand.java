package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.raftactors.backup.BackupLabel;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.StandbyStatus;

/** The commands of a cold standby: {@code follow}, {@code status} and {@code promote}. */
final class StandbyCommand implements Subcommand {

  @Override
  public String name() {
    return "standby";
  }

  @Override
  public String usage() {
    return """
    standby follow DIR --from ARCHIVE [--every TIME] [--cluster ID]
    standby status DIR [--max-age TIME] [--json]
    standby promote DIR --data-dir DIR [--backup ID] [--json]
    """;
  }

  @Override
  public String help() {
    return """
    follow keeps verified copies of the three newest backups of an archive in DIR,
    all of one cluster; with --every until it is stopped or promoted.
    status tells the age of the newest good one, and fails above --max-age.
    promote ends the following, and restores that backup for a node of a new
    cluster. Give the other nodes the same one, with --backup.
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context)
      throws IOException, InterruptedException {
    String action = arguments.isEmpty() ? "" : arguments.get(0);
    TextOutput output = context.output();
    return switch (action) {
      case "follow" ->
          follow(line(arguments, Set.of("--from", "--every", "--cluster"), Set.of()), output);
      case "status" -> status(line(arguments, Set.of("--max-age"), Set.of("--json")), output);
      case "promote" ->
          promote(line(arguments, Set.of("--data-dir", "--backup"), Set.of("--json")), output);
      default ->
          throw new BadArgumentException(
              "standby needs follow, status or promote, not '" + action + "'");
    };
  }

  private static CommandLine line(List<String> arguments, Set<String> names, Set<String> switches) {
    return new CommandLine(
        "standby " + arguments.get(0),
        arguments.subList(1, arguments.size()),
        names,
        switches,
        "the directory of the standby");
  }

  private static Standby standby(CommandLine line) {
    return new Standby(CommandLine.path("DIR", line.operand()));
  }

  private static boolean follow(CommandLine line, TextOutput output)
      throws IOException, InterruptedException {
    BackupStore store = ArchiveCommand.store(line, "--from");
    Optional<Duration> every =
        line.has("--every") ? Optional.of(line.duration("--every")) : Optional.empty();
    Standby standby = standby(line);
    if (line.has("--cluster")) {
      standby.bind(line.text("--cluster"));
    }
    if (every.isPresent()) {
      followUntilPromoted(standby, store, every.get(), output);
      return true;
    }
    StandbyStatus status = standby.follow(store);
    print(status, output);
    return complain(status, output) && status.problems().isEmpty();
  }

  /** Tells each outcome once, until another one comes. */
  private static void followUntilPromoted(
      Standby standby, BackupStore store, Duration every, TextOutput output)
      throws InterruptedException {
    Object told = "";
    while (true) {
      try {
        StandbyStatus status = standby.follow(store);
        if (!status.equals(told)) {
          print(status, output);
          complain(status, output);
          told = status;
        }
        if (status.promoted()) {
          return;
        }
      } catch (IOException e) {
        String reason = TextOutput.reason(e);
        if (!reason.equals(told)) {
          output.complain(reason);
          told = reason;
        }
      }
      TimeUnit.MILLISECONDS.sleep(every.toMillis());
    }
  }

  private static boolean status(CommandLine line, TextOutput output) throws IOException {
    Duration maxAge =
        line.has("--max-age") ? line.duration("--max-age") : ChronoUnit.FOREVER.getDuration();
    StandbyStatus status = standby(line).status();
    Instant now = Instant.now();
    boolean fresh = status.isFresh(maxAge, now);
    if (line.has("--json")) {
      ObjectNode report =
          JsonNodeFactory.instance
              .objectNode()
              .put("fresh", fresh)
              .put("ageSeconds", status.age(now).map(Duration::toSeconds).orElse(null))
              .put("promoted", status.promoted());
      report.set("newest", status.newest().map(TextOutput::json).orElse(null));
      status.problems().forEach(report.putArray("problems")::add);
      output.say(report.toString());
    } else {
      print(status, output);
    }
    if (complain(status, output) && !fresh) {
      output.complain(
          status.age(now).orElseThrow().isNegative()
              ? "the newest good backup is from the future: a clock is wrong, here or in the"
                  + " cluster"
              : "the newest good backup is older than --max-age " + line.text("--max-age"));
    }
    return fresh;
  }

  private static void print(StandbyStatus status, TextOutput output) {
    status
        .newest()
        .ifPresent(
            label ->
                output.say(
                    "newest good backup: %.16s of cluster %s, begun at %s, %d s ago"
                        .formatted(
                            label.id(),
                            label.clusterId(),
                            label.createdAt(),
                            status.age(Instant.now()).orElseThrow().toSeconds())));
    if (status.promoted()) {
      output.say("the standby was promoted, and follows no more");
    }
  }

  /** Returns true if there is a good backup. */
  private static boolean complain(StandbyStatus status, TextOutput output) {
    status.problems().forEach(output::complain);
    if (status.newest().isEmpty()) {
      output.complain("the standby has no good backup");
    }
    return status.newest().isPresent();
  }

  private static boolean promote(CommandLine line, TextOutput output) throws IOException {
    Path dataDir = line.path("--data-dir");
    Standby standby = standby(line);
    BackupLabel label =
        (line.has("--backup")
                ? standby.promote(dataDir, line.text("--backup"))
                : standby.promote(dataDir))
            .label();
    standby.status().problems().forEach(output::complain);
    if (line.has("--json")) {
      output.say(TextOutput.json(label).toString());
    } else {
      output.say(
          "promoted: the node in %s begins with all that cluster %s had acknowledged by %s"
              .formatted(dataDir, label.clusterId(), label.createdAt()));
      output.say(
          "promote every other initial node with --backup %.16s, then start them all, with %d partitions"
              .formatted(label.id(), label.partitions()));
    }
    return true;
  }
}
