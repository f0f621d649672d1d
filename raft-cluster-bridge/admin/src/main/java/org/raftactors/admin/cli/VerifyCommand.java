package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupFile;
import org.raftactors.backup.UnusableBackupException;
import org.raftactors.cluster.NodeData;
import org.raftactors.inspect.Finding;
import org.raftactors.inspect.UnreadableDataException;

/** The command {@code verify}, for a backup and for the directory of a stopped node. */
final class VerifyCommand implements Subcommand {

  @Override
  public String name() {
    return "verify";
  }

  @Override
  public String usage() {
    return "verify FILE|DIR [--json]";
  }

  @Override
  public String help() {
    return """
    reads and checks all of a backup, or of the directory of a stopped node. Says
    which file, partition and byte or index is damaged. Changes nothing.
    Commands for a stopped node take --snapshot-dir DIR and --mark-dir DIR, if it
    keeps its snapshots or its high-water mark elsewhere.
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context) throws IOException {
    CommandLine line =
        new CommandLine(
            name(),
            withFileAsPath(arguments),
            StoppedNodes.names(),
            Set.of("--json"),
            "one file or directory");
    Path path = CommandLine.path("FILE", line.operand());
    return Files.isDirectory(path)
        ? node(path, line, context.output())
        : backup(path, line.has("--json"), context.output());
  }

  /** A lone argument is a file, also if it begins with a hyphen. */
  private static List<String> withFileAsPath(List<String> arguments) {
    return arguments.size() == 1 && !arguments.contains("--json")
        ? List.of(CommandLine.path("FILE", arguments.get(0)).toString())
        : arguments;
  }

  private static boolean backup(Path file, boolean json, TextOutput output) throws IOException {
    BackupContents contents;
    try {
      contents = BackupFile.verify(file);
    } catch (UnusableBackupException e) {
      if (json) {
        output.say(report(file, List.of(Finding.damage(file, TextOutput.reason(e)))).toString());
      }
      throw e;
    }
    if (json) {
      output.say(
          report(file, List.of()).set("backup", TextOutput.json(contents.label())).toString());
    } else {
      output.say(file + " is whole and undamaged");
      output.print(contents);
    }
    return true;
  }

  private static boolean node(Path directory, CommandLine line, TextOutput output)
      throws IOException {
    List<Finding> findings;
    try (NodeData data = StoppedNodes.open(directory, line)) {
      findings = data.verify();
    } catch (UnreadableDataException e) {
      findings = List.of(e.damageOrThrow());
    }
    boolean sound = findings.stream().noneMatch(Finding::isDamage);
    if (line.has("--json")) {
      output.say(report(directory, findings).toString());
    } else {
      findings.forEach(each -> output.say(StoppedNodes.text(each)));
      if (sound) {
        output.say(directory + " is whole and undamaged");
      }
    }
    if (!sound) {
      output.complain(directory + " is damaged");
    }
    return sound;
  }

  private static ObjectNode report(Path path, List<Finding> findings) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("path", path.toString())
        .put("sound", findings.stream().noneMatch(Finding::isDamage))
        .set("findings", StoppedNodes.json(findings));
  }
}
