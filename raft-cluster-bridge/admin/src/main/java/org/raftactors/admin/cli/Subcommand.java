package org.raftactors.admin.cli;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** A command of the {@link AdminTool} with its own arguments and help. */
interface Subcommand {

  /**
   * Surroundings of a command.
   *
   * @param nodes gives the nodes to ask: those of {@code --nodes}, or else the tool's default
   */
  record Context(TextOutput output, Function<CommandLine, List<String>> nodes) {}

  /** The word that selects it. */
  String name();

  /** Its forms, a line each, without the name of the program. */
  String usage();

  /** Its description for {@code --help}, in lines of at most 80 characters. */
  String help();

  /**
   * Runs it.
   *
   * @param arguments those behind its name
   * @return true if it was done; otherwise it has complained
   * @throws BadArgumentException if the arguments are wrong
   */
  boolean run(List<String> arguments, Context context) throws IOException, InterruptedException;
}
