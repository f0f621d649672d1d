package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.StandbyStatus;
import org.raftactors.cluster.internal.support.storage.RestoreMark;
import org.raftactors.internal.commands.backup.BackupLabel;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of a cold standby: {@code follow}, {@code status} and {@code promote}. */
@Command(name = "standby", synopsisSubcommandLabel = "COMMAND")
final class StandbyCommand {

  @Command(name = "follow")
  static boolean follow(
      @Parameters(paramLabel = "DIR") String directory,
      @Option(names = "--from", paramLabel = "ARCHIVE", required = true) BackupStore store,
      @Option(names = "--every", paramLabel = "TIME") Optional<Duration> every,
      @Option(names = "--cluster", paramLabel = "ID") Optional<String> cluster,
      @Mixin TextOutput output)
      throws IOException, InterruptedException {
    Standby standby = new Standby(Values.path("DIR", directory));
    if (cluster.isPresent()) {
      standby.bind(cluster.get());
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

  @Command(name = "status")
  static boolean status(
      @Parameters(paramLabel = "DIR") String directory,
      @Option(names = "--max-age", paramLabel = "TIME") Optional<String> limit,
      @Option(names = "--json") boolean json,
      @Mixin TextOutput output)
      throws IOException {
    Duration maxAge =
        limit
            .map(text -> Values.duration("--max-age", text))
            .orElse(ChronoUnit.FOREVER.getDuration());
    StandbyStatus status = new Standby(Values.path("DIR", directory)).status();
    Instant now = Instant.now();
    boolean fresh = status.isFresh(maxAge, now);
    if (json) {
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
              : "the newest good backup is older than --max-age " + limit.orElseThrow());
    }
    return fresh;
  }

  private static void print(StandbyStatus status, TextOutput output) {
    status
        .newest()
        .ifPresent(
            label ->
                output.say(
                    "newest good backup: %.16s of cluster %s, begun at %s, %s s ago"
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

  @Command(name = "promote")
  static boolean promote(
      @Parameters(paramLabel = "DIR") String directory,
      @Option(names = "--data-dir", paramLabel = "DIR", required = true) Path dataDir,
      @Option(names = "--backup", paramLabel = "ID") Optional<String> backup,
      @Option(names = "--json") boolean json,
      @Mixin TextOutput output)
      throws IOException {
    Standby standby = new Standby(Values.path("DIR", directory));
    BackupLabel label =
        RestoreMark.around(
                dataDir,
                output::complain,
                () ->
                    backup.isPresent()
                        ? standby.promote(dataDir, backup.get())
                        : standby.promote(dataDir))
            .label();
    standby.status().problems().forEach(output::complain);
    if (json) {
      output.say(TextOutput.json(label).toString());
    } else {
      output.say(
          "promoted: the node in %s begins with all that cluster %s had acknowledged by %s"
              .formatted(dataDir, label.clusterId(), label.createdAt()));
      output.say(
          "promote every other initial node with --backup %.16s, then start them all as for a first start, with %s partitions"
              .formatted(label.id(), label.partitions()));
      output.say(Commands.CLUSTER_IS_HELD);
    }
    return true;
  }
}
