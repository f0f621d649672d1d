package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupFile;
import org.raftactors.backup.UnusableBackupException;
import org.raftactors.cluster.NodeData;
import org.raftactors.inspect.Finding;
import org.raftactors.inspect.UnreadableDataException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code verify}, for a backup and for the directory of a stopped node. */
final class VerifyCommand {

  private VerifyCommand() {}

  @Command(name = "verify")
  static boolean verify(
      @Parameters(paramLabel = "FILE|DIR") String name,
      @Mixin StoppedNodes places,
      @Option(names = "--json") boolean json,
      @Mixin TextOutput output)
      throws IOException {
    Path path = Values.path("FILE", name);
    return Files.isDirectory(path) ? node(path, places, json, output) : backup(path, json, output);
  }

  /** A lone argument is a file, also if it begins with a hyphen. */
  static List<String> withFileAsPath(List<String> arguments) {
    return arguments.size() == 1 && !arguments.contains("--json")
        ? List.of(Values.path("FILE", arguments.get(0)).toString())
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

  private static boolean node(Path directory, StoppedNodes places, boolean json, TextOutput output)
      throws IOException {
    List<Finding> findings;
    try (NodeData data = places.open(directory)) {
      findings = data.verify();
    } catch (UnreadableDataException e) {
      findings = List.of(e.damageOrThrow());
    }
    boolean sound = findings.stream().noneMatch(Finding::isDamage);
    if (json) {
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
