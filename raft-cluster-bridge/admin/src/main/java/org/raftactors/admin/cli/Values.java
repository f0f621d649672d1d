package org.raftactors.admin.cli;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.PartitionId;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.admin.internal.commandline.CommandLines;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.commands.backup.StoreProvider;
import org.raftactors.internal.support.monitoring.LogText;
import picocli.CommandLine;

/** Reads the values of arguments. The name of the argument begins each error message. */
final class Values {

  private Values() {}

  /** Has picocli read values by these rules. {@link CommandLines} adds the names. */
  static CommandLine register(CommandLine program) {
    return program
        .registerConverter(Long.class, text -> number("", text))
        .registerConverter(long.class, text -> number("", text))
        .registerConverter(PartitionId.class, text -> partition("", text))
        .registerConverter(Duration.class, text -> duration("", text))
        .registerConverter(Path.class, Values::file)
        .registerConverter(BackupPlace.class, Values::backup)
        .registerConverter(BackupStore.class, Values::archive);
  }

  static PartitionId partition(String name, String value) {
    return new PartitionId(number(name, value.strip().replaceFirst("^p(?=[0-9]+$)", "")));
  }

  static long number(String name, String value) {
    if (!value.strip().matches("[0-9]{1,18}")) {
      throw new BadArgumentException(name + " is '" + value + "', but must be a number");
    }
    return Long.parseLong(value.strip());
  }

  static Duration duration(String name, String value) {
    Matcher parts = Pattern.compile("([1-9][0-9]{0,5}) ?([smhd])").matcher(value);
    if (!parts.matches()) {
      throw new BadArgumentException(
          name + " is '" + value + "', but must be a time above 0, such as 30s, 15m, 2h or 1d");
    }
    return Duration.parse((value.endsWith("d") ? "P" : "PT") + parts.group(1) + parts.group(2));
  }

  static boolean isUrl(String value) {
    return value.strip().matches("(?s)[a-zA-Z][a-zA-Z0-9]*://.*");
  }

  static Path path(String name, String value) {
    if (value.strip().matches("(?is)s3://.*")) {
      throw new BadArgumentException(
          name
              + " is '"
              + LogText.withoutSecrets(value)
              + "', but must be a local path: a bucket holds only backups and archives");
    }
    try {
      if (!value.isBlank()) {
        return Path.of(CommandLines.withoutLineEnd(value)).toAbsolutePath().normalize();
      }
    } catch (InvalidPathException e) {
      throw new BadArgumentException(name + " is '" + value + "': " + e.getReason());
    }
    throw new BadArgumentException(name + " is '" + value + "', but must be a path");
  }

  private static Path file(String value) {
    if (value.equals("-")) {
      throw new BadArgumentException(
          " is '-', but must name a file or directory: standard input and output cannot be used."
              + " Write ./- for a file of that name");
    }
    return path("", value);
  }

  private static BackupPlace backup(String value) {
    return isUrl(value)
        ? url("", value, BackupPlace.InStore::at)
        : new BackupPlace.InFile(file(value));
  }

  private static BackupStore archive(String value) {
    return value.contains("://")
        ? url("", value, StoreProvider::of)
        : BackupStore.inDirectory(file(value));
  }

  static <T> T url(String name, String value, Function<String, T> open) {
    try {
      return open.apply(value.strip());
    } catch (IllegalArgumentException e) {
      throw new BadArgumentException(
          name + " is '" + LogText.withoutSecrets(value) + "', but " + e.getMessage());
    }
  }
}
