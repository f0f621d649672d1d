package org.raftactors.admin.cli;

import java.io.File;
import java.util.List;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.admin.internal.commandline.CommandLines;
import org.raftactors.internal.commands.backup.DoubtfulPlaces;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ShellWord;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Looks for slips in the arguments of any command, which it knows by their labels and names. */
final class DoubtfulArguments {
  private DoubtfulArguments() {}

  /**
   * Returns its argument, after warnings. It refuses a key that has not arrived whole, and a
   * mistyped bucket that would be written to.
   */
  static ParseResult check(ParseResult parsed, TextOutput output) {
    for (ArgSpec argument : parsed.matchedArgs()) {
      for (String value : argument.originalStringValues()) {
        if (argument.paramLabel().matches("ARCHIVE|DIR|FILE.*")) {
          spelling(value, isTarget(argument) && Values.isUrl(value), output);
        }
        if (CommandLines.isExact(argument.paramLabel())) {
          key(value, output);
        } else if (isTarget(argument) && !Values.isUrl(value)) {
          place(value, output);
        }
      }
    }
    parsed.subcommands().forEach(each -> check(each, output));
    return parsed;
  }

  private static boolean isTarget(ArgSpec argument) {
    return argument instanceof OptionSpec option
        && (option.longestName() + " " + option.paramLabel()).matches("--out FILE|--to ARCHIVE");
  }

  private static void spelling(String place, boolean refuses, TextOutput output) {
    String shown = LogText.key(LogText.withoutSecrets(place));
    DoubtfulPlaces.doubt(CommandLines.withoutLineEnd(place))
        .ifPresent(
            doubt -> {
              if (refuses) {
                throw new BadArgumentException(shown + " " + doubt + ". Correct the name");
              }
              output.complain(shown + " " + doubt);
            });
  }

  /** Warns if the carriage return of a pasted key is taken for the line end of a script. */
  static void checkLineEnds(CommandSpec command, List<String> arguments, TextOutput output) {
    OptionSpec option = command.findOption("--key");
    if (option == null || !CommandLines.ignoresLineEnd(option)) {
      return;
    }
    for (int i = 0; i < arguments.size(); i++) {
      String word = arguments.get(i);
      boolean follows = i > 0 && arguments.get(i - 1).equals("--key");
      if (word.endsWith("\r") && (follows || word.startsWith("--key="))) {
        String key = CommandLines.exact(follows ? word : word.substring("--key=".length()));
        output.complain(
            "--key ignores the carriage return at its end. If that belongs to the key, write "
                + ShellWord.quotedEscaped(key));
      }
    }
  }

  private static void key(String key, TextOutput output) {
    if (key.contains("\uFFFD") && !"UTF-8".equals(System.getProperty("sun.jnu.encoding"))) {
      throw new BadArgumentException(
          LogText.key(key) + " is not text in this locale: set LC_ALL=C.UTF-8");
    } else if (key.matches("(?s) .*|.* |.*[\\p{Cc}\\p{Cf}\\p{Z}\uFFFD&&[^ ]].*")) {
      output.complain(
          LogText.key(key)
              + " is taken exactly, with its blanks and its invisible or unreadable characters");
    }
  }

  private static void place(String value, TextOutput output) {
    for (File at = Values.path("the place", value).toFile(); at != null; at = at.getParentFile()) {
      if (new File(at, "CURRENT").isFile() && new File(at, "LOCK").isFile()) {
        output.complain(value + " lies in the data directory " + at + ", and is lost with it");
      }
    }
  }
}
