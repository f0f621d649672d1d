package org.raftactors.examples.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Adds the state and the last warnings of each process to the message of a test's failure, because
 * CI keeps no logs.
 */
final class ProcessReport implements TestExecutionExceptionHandler {

  private static final int WARNINGS = 3;
  private static final int LONGEST_LINE = 300;

  /** The materializer warns of each attempt to reach a process that is down. */
  private static final Pattern WARNING =
      Pattern.compile(" (WARN|ERROR) (?! *\\S*Materializer)|^Exception|OutOfMemoryError");

  private final Map<Path, Supplier<String>> states = new ConcurrentSkipListMap<>();

  /** Adds a process, which replaces any earlier process with the same log. */
  Process watch(Path log, Process process) {
    watch(log, () -> process.isAlive() ? "alive" : "ended with " + process.exitValue());
    return process;
  }

  void watch(Path log, Supplier<String> state) {
    states.put(log, state);
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    if (failure instanceof TestAbortedException) {
      throw failure;
    }
    StringBuilder message = new StringBuilder(failure.toString());
    for (Map.Entry<Path, Supplier<String>> each : states.entrySet()) {
      Path log = each.getKey();
      if (Files.exists(log)) {
        message.append("\n" + log.getFileName() + ": " + each.getValue().get());
        lastWarnings(log).forEach(line -> message.append("\n  " + line));
      }
    }
    AssertionError reported = new AssertionError(message.toString(), failure);
    reported.setStackTrace(failure.getStackTrace()); // Maven's summary takes the line from here.
    throw reported;
  }

  private static List<String> lastWarnings(Path log) throws IOException {
    List<String> all =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
            .lines()
            .filter(WARNING.asPredicate())
            .map(line -> line.substring(0, Math.min(line.length(), LONGEST_LINE)))
            .toList();
    return all.subList(Math.max(0, all.size() - WARNINGS), all.size());
  }
}
