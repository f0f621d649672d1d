package org.raftactors.internal.core.rules;

import java.util.List;
import org.raftactors.internal.core.script.ScriptCommands;

/** Runs single lines of a script, for tests that assert single lines of its transcript. */
final class ScriptRunner {

  private final ScriptCommands commands = new ScriptCommands();

  /** Runs commands whose transcript does not matter. */
  static ScriptRunner of(String... lines) {
    ScriptRunner script = new ScriptRunner();
    for (String line : lines) {
      script.run(line);
    }
    return script;
  }

  /** Three voters, r1 leads term 1 and everybody has applied its no-op 1/1. */
  static ScriptRunner threeLedByR1() {
    return of("cluster 3", "elect r1", "run 100ms");
  }

  /** Runs one command, and gives its transcript. */
  List<String> run(String line) {
    return commands.run(line);
  }

  /** Runs commands, and gives the transcript of the last one. */
  List<String> then(String... lines) {
    List<String> printed = List.of();
    for (String line : lines) {
      printed = run(line);
    }
    return printed;
  }
}
