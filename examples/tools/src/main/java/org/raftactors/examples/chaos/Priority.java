package org.raftactors.examples.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lets a node under full load yield the processors to one that starts. On a machine of its own,
 * that one would not have to wait for the others, and here it would take four times as long.
 */
final class Priority {

  private static final String NICENESS = "8";

  private Priority() {}

  /** Lowers the priority of all threads of a child process. Later threads inherit it. */
  static void lower(long pid) throws InterruptedException {
    if (ProcessHandle.current().children().noneMatch(child -> child.pid() == pid)) {
      return;
    }
    List<String> command = new ArrayList<>(List.of("renice", NICENESS, "-p"));
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
      threads.forEach(thread -> command.add(thread.getFileName().toString()));
      // Its status says nothing: a thread may have ended meanwhile.
      new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor();
    } catch (IOException | UncheckedIOException e) {
      System.err.println("chaos: process " + pid + " keeps its priority: " + e);
    }
  }
}
