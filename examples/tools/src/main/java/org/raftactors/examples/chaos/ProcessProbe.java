package org.raftactors.examples.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures a JVM from outside, so that the program in it needs no route for that. */
final class ProcessProbe {

  private static final Pattern TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)");
  private static final int PATIENCE_SECONDS = 30;

  private ProcessProbe() {}

  /**
   * Returns the live heap, the threads and the open files, or nothing if the JVM does not answer.
   *
   * @param histogram the file that gets the live objects by class
   */
  static Map<String, Long> measure(long pid, Path histogram)
      throws IOException, InterruptedException {
    Process jcmd =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(pid),
                "GC.class_histogram")
            .redirectErrorStream(true)
            .redirectOutput(histogram.toFile())
            .start();
    try {
      if (!jcmd.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        return Map.of();
      }
    } finally {
      jcmd.destroyForcibly();
    }
    Matcher total = TOTAL.matcher(Files.readString(histogram));
    String[] threads = new File("/proc/" + pid + "/task").list();
    String[] files = new File("/proc/" + pid + "/fd").list();
    if (!total.find() || threads == null || files == null) {
      return Map.of();
    }
    return Map.of(
        Measure.HEAP.label(), Long.valueOf(total.group(1)),
        Measure.THREADS.label(), (long) threads.length,
        Measure.FILES.label(), (long) files.length);
  }
}
