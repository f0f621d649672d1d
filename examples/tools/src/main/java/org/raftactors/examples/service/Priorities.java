package org.raftactors.examples.service;

import static org.raftactors.examples.service.Commands.words;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Uses Linux's scheduler to imitate separate machines. In a real deployment, a starting node takes
 * no processor time from the running nodes, and busy nodes take none from their callers.
 */
public final class Priorities {

  private static final Optional<String> OBSTACLE =
      Commands.failureOf(words("chrt --idle 0 chrt --other 0 true"));

  private Priorities() {}

  /** Says why priorities cannot be raised, if that is so. This class then changes none. */
  public static Optional<String> obstacle() {
    return OBSTACLE;
  }

  /** Returns a command line whose process gets only the time that no other process wants. */
  static List<String> idle(List<String> command) {
    return OBSTACLE.isPresent()
        ? command
        : Stream.concat(words("chrt --idle 0").stream(), command.stream()).toList();
  }

  /** Gives all threads of a process the normal policy again. */
  static void normalize(long pid) {
    // A pass fails if a thread ends during it, and misses a thread that begins during it.
    int passes = 0;
    for (int tries = 0; OBSTACLE.isEmpty() && passes < 2; tries++) {
      Optional<String> failure = Commands.failureOf(words("chrt --all-tasks --other -p 0 " + pid));
      if (failure.isEmpty()) {
        passes++;
      } else if (tries >= 20) {
        throw new IllegalStateException(failure.get());
      }
    }
  }

  /** Lets the current thread run before those of the nodes. */
  static void raiseThisThread() throws IOException {
    if (OBSTACLE.isEmpty()) {
      Path thread = Path.of("/proc/thread-self").toRealPath();
      String stat = Files.readString(thread.resolve("stat"));
      int nice = Integer.parseInt(words(stat.substring(stat.lastIndexOf(')') + 2)).get(16));
      Commands.run(words("renice --priority " + (nice - 10) + " -p " + thread.getFileName()));
    }
  }
}
