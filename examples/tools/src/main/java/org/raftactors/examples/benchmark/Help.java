package org.raftactors.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The answer to {@code --help}. A scenario with several cases has a text of its own. */
final class Help {

  private Help() {}

  /** Returns the text of the chosen scenario, or the general help if there is no such text. */
  static String of(List<String> arguments) throws IOException {
    // The other arguments are not parsed, so that a wrong command line also gets help.
    String scenario = "";
    for (int i = 0; i < arguments.size(); i++) {
      if (arguments.get(i).startsWith("--scenario=")) {
        scenario = arguments.get(i).substring("--scenario=".length());
      } else if (i > 0 && arguments.get(i - 1).equals("--scenario")) {
        scenario = arguments.get(i);
      }
    }
    try (InputStream text = Help.class.getResourceAsStream(scenario + ".txt")) {
      return text == null
          ? OptionsParser.help()
          : new String(text.readAllBytes(), UTF_8).replace("{rows}\n", FeatureRows.help());
    }
  }
}
