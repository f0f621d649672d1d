package org.raftactors.examples.process;

import java.nio.file.Path;

/** The build's archive of classes, for the JVMs of all scripts that tests start. */
public final class SharedClasses {

  private SharedClasses() {}

  /** Returns the options for a JVM that a script of bin starts. */
  public static String options() {
    Path archive = ClassArchive.of(Path.of("bin", "kv-node")).toAbsolutePath();
    return NodeProcess.SHORT_LIVED + " -XX:SharedArchiveFile=" + archive;
  }
}
