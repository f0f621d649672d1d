package org.raftactors.examples.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Records other JVMs with Java Flight Recorder. */
final class Profiles {

  private Profiles() {}

  /** Writes a file for each named process id, which covers the time of a step. */
  static void record(Map<String, Long> jvms, Path directory, FeatureSystems.Step step)
      throws Exception {
    Files.createDirectories(directory);
    for (long pid : jvms.values()) {
      // The samples of processor time include native code, and exist only on Linux.
      jcmd(
          pid,
          "JFR.start name=row settings=profile jdk.ExecutionSample#period=5ms"
              + " jdk.CPUTimeSample#enabled=true jdk.CPUTimeSample#throttle=5ms");
    }
    step.run();
    for (var jvm : jvms.entrySet()) {
      Path file = directory.resolve(jvm.getKey() + ".jfr");
      Files.deleteIfExists(file);
      String output = jcmd(jvm.getValue(), "JFR.stop name=row filename=\"" + file + "\"");
      if (!Files.exists(file)) {
        throw new IllegalStateException("jcmd has not written " + file + ": " + output);
      }
    }
  }

  private static String jcmd(long pid, String command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(ServerProcess.JAVA.resolveSibling("jcmd").toString(), "" + pid, command)
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException("jcmd has failed: " + output);
    }
    return output;
  }
}
