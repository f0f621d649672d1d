package org.raftactors.admin.cli;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.admin.internal.commandline.NodeAddresses;
import picocli.CommandLine.Option;

/** The nodes that a command asks, and where its results go. Picocli mixes it into the command. */
class Target {

  /** The nodes to ask unless the command line names others, and the variable that names them. */
  record Defaults(String variable, String nodes, TextOutput output) {}

  /** Adds the choice of JSON. */
  static class Json extends Target {
    @Option(names = "--json")
    boolean json;

    Json(Defaults defaults) {
      super(defaults);
    }
  }

  /** Adds the choice to follow a change to its end. */
  static final class Watched extends Json {
    @Option(names = "--watch")
    boolean watch;

    Watched(Defaults defaults) {
      super(defaults);
    }
  }

  @Option(names = "--nodes", paramLabel = "LIST")
  @Nullable String given;

  private final Defaults defaults;

  Target(Defaults defaults) {
    this.defaults = defaults;
  }

  TextOutput output() {
    return defaults.output();
  }

  List<String> nodes() {
    if (given != null) {
      return NodeAddresses.parseWithPaths("--nodes", given);
    } else if (defaults.nodes().isBlank()) {
      throw new BadArgumentException(
          "--nodes is missing, and " + defaults.variable() + " names none");
    }
    return NodeAddresses.parseWithPaths(defaults.variable(), defaults.nodes());
  }
}
