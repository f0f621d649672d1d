package org.raftactors.admin.cli;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of the commands that keep a temporary copy of a backup. */
final class WorkDirectory {

  @Option(names = "--work-dir", paramLabel = "DIR")
  Optional<Path> named = Optional.empty();

  Path path() {
    return named.orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
  }
}
