package org.raftactors.examples.shop;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Puts the last warnings of the shop's processes into a failure, because CI keeps no logs. */
final class LastWarnings {

  private static final int OF_EACH_LOG = 3;

  private LastWarnings() {}

  static AssertionError addedTo(Throwable failure, Stream<Path> logs) throws IOException {
    long alive =
        ProcessHandle.current()
            .descendants()
            .filter(process -> process.info().command().orElse("").endsWith("java"))
            .count();
    StringBuilder message = new StringBuilder(failure + "\n" + alive + " JVMs are alive");
    for (Path log : logs.filter(Files::exists).toList()) {
      List<String> warnings =
          new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
              .lines()
              .filter(line -> line.contains("WARN") || line.contains("ERROR"))
              .toList();
      warnings.stream()
          .skip(Math.max(0, warnings.size() - OF_EACH_LOG))
          .forEach(line -> message.append("%n%s: %.300s".formatted(log.getFileName(), line)));
    }
    AssertionError reported = new AssertionError(message.toString(), failure);
    reported.setStackTrace(failure.getStackTrace()); // Maven's summary takes the line from here.
    return reported;
  }
}
