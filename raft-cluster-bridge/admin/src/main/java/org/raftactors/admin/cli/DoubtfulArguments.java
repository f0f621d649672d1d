package org.raftactors.admin.cli;

import java.io.File;
import org.raftactors.admin.commandline.BadArgumentException;
import org.raftactors.admin.commandline.CommandLines;
import org.raftactors.backup.DoubtfulPlaces;
import org.raftactors.backup.StoreProvider;
import org.raftactors.monitoring.LogText;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Looks for slips in the arguments of any command, which it knows by their labels and names. */
final class DoubtfulArguments {
  private DoubtfulArguments() {}

  /** Returns its argument, after warnings. It refuses only a key that has not arrived whole. */
  static ParseResult check(ParseResult parsed, TextOutput output) {
    for (ArgSpec argument : parsed.matchedArgs()) {
      for (String value : argument.originalStringValues()) {
        if (argument.paramLabel().matches("ARCHIVE|DIR|FILE.*")) {
          String shown = LogText.key(StoreProvider.withoutSecrets(value));
          DoubtfulPlaces.doubt(CommandLines.withoutLineEnd(value))
              .ifPresent(doubt -> output.complain(shown + " " + doubt));
        }
        if (argument.paramLabel().matches("KEY|NAME|ID")) {
          key(value, output);
        } else if (argument instanceof OptionSpec option
            && (option.longestName() + " " + option.paramLabel()).matches("--out FILE|--to ARCHIVE")
            && !Values.isUrl(value)) {
          place(value, output);
        }
      }
    }
    parsed.subcommands().forEach(each -> check(each, output));
    return parsed;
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
