package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.NodeData;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.backup.UnusableBackupException;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.UnreadableDataException;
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
      @Mixin WorkDirectory work,
      @Option(names = "--json") boolean json,
      @Mixin TextOutput output)
      throws IOException {
    BackupPlace place =
        Values.isUrl(name)
            ? Values.url("FILE", name, BackupPlace.InStore::at)
            : new BackupPlace.InFile(Values.path("FILE", name));
    if (place instanceof BackupPlace.InFile local && Files.isDirectory(local.file())) {
      if (!Files.exists(local.file().resolve("CURRENT"))) { // Every node's store has this file.
        BackupPlace.refuseArchive(BackupStore.inDirectory(local.file()));
      }
      return node(local.file(), places, json, output);
    }
    return backup(place, work.path(), json, output);
  }

  /** A lone argument is a file, also if it begins with a hyphen. */
  static List<String> withFileAsPath(List<String> arguments) {
    return arguments.size() == 1 && !arguments.contains("--json") && !Values.isUrl(arguments.get(0))
        ? List.of(Values.path("FILE", arguments.get(0)).toString())
        : arguments;
  }

  private static boolean backup(BackupPlace place, Path work, boolean json, TextOutput output)
      throws IOException {
    BackupContents contents;
    try {
      contents = place.read(work, BackupFile::verify);
    } catch (UnusableBackupException e) {
      if (json) {
        Path file =
            place instanceof BackupPlace.InStore stored
                ? Path.of(stored.backup().name())
                : Path.of(place.toString());
        Finding damage = Finding.damage(file, TextOutput.reason(e));
        output.say(report(place.toString(), List.of(damage)).toString());
      }
      throw e;
    }
    if (json) {
      output.say(
          report(place.toString(), List.of())
              .set("backup", TextOutput.json(contents.label()))
              .toString());
    } else {
      output.say(place + " is whole and undamaged");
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
      output.say(report(directory.toString(), findings).toString());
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

  private static ObjectNode report(String path, List<Finding> findings) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("path", path)
        .put("sound", findings.stream().noneMatch(Finding::isDamage))
        .set("findings", StoppedNodes.json(findings));
  }
}
