package org.raftactors.examples.process;

import java.nio.file.Files;
import java.nio.file.Path;

/** The build's archive of classes, for the JVMs of all scripts that tests start. */
public final class SharedClasses {

  /** Tests run in the folder of their module, which is {@code examples} or its {@code tools}. */
  private static final Path BIN = Path.of(Files.exists(Path.of("bin/kv-node")) ? "bin" : "../bin");

  private SharedClasses() {}

  /** Returns the options for a JVM that a script of bin starts. */
  public static String options() {
    Path archive = ClassArchive.of(BIN.resolve("kv-node")).toAbsolutePath();
    // With native access, Java would print errors into a script's output while it uses the archive.
    return NodeProcess.SHORT_LIVED + " -Xlog:cds=off -XX:SharedArchiveFile=" + archive;
  }
}
