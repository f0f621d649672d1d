package org.raftactors.cluster.scenarios.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.Ports;

/** Processes with a node that cannot start, and what their supervisor learns. */
@Tag("release")
@Tag("nodes")
class RefusedStartTest {

  private static final String INCLUDE = "include classpath(\"raft-node.conf\")\n";
  private static final String NODE =
      """
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      raft-actors.node { node-id = n1, initial-nodes = ["n1@127.0.0.1:2551"] }
      """;

  @TempDir Path directory;

  /** Starts it in the folder of its configuration, which is named without that folder. */
  private Process start(String name, String configuration, String... arguments) throws IOException {
    Files.writeString(directory.resolve(name + ".conf"), configuration);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.add("-Dconfig.file=" + name + ".conf");
    String classes =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .reduce((all, entry) -> all + File.pathSeparator + entry)
            .orElseThrow();
    command.addAll(List.of("-cp", classes, SmallService.class.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve(name + ".log").toFile())
        .start();
  }

  private void assertEnds(Process process, String name, int status, String reason)
      throws Exception {
    boolean ended = process.waitFor(LONG.toSeconds(), TimeUnit.SECONDS);
    process.destroyForcibly();
    String log = Files.readString(directory.resolve(name + ".log"));
    assertThat(ended).as("%s ends: %s", name, log).isTrue();
    assertThat(process.exitValue()).as("%s: %s", name, log).isEqualTo(status);
    assertThat(log).contains("ERROR").contains("the node cannot start").contains(reason);
  }

  @Test
  void process_endsWith78AndTheReason_whenItsNodeCannotStart() throws Exception {
    Process settings = start("settings", INCLUDE + NODE + "raft-actors.node.node-id = n9");
    Process include = start("include", NODE);
    Process start = start("start", INCLUDE + NODE);
    Process own = start("own", INCLUDE + NODE, "3");
    assertEnds(settings, "settings", 78, "n9 must be one of raft-actors.node.initial-nodes");
    assertEnds(include, "include", 78, "include classpath(\"raft-node.conf\")");
    assertEnds(start, "start", 78, "must be the same as pekko.remote.artery.canonical.hostname");
    assertEnds(own, "own", 3, "must be the same as");
  }

  @Test
  void process_namesTheThreadsThatKeepItAlive_untilTheGraceEnds() throws Exception {
    String settings = "raft-actors.node.exit-grace = 2500ms\n";
    Process busy = start("busy", INCLUDE + NODE + settings, SmallService.KEEPS_A_THREAD);
    assertEnds(busy, "busy", 78, "when the threads [main] have ended");
  }

  @Test
  void process_isNotEnded_afterItHasMadeAnotherNode() throws Exception {
    assertEnds(
        start("again", INCLUDE + NODE, SmallService.GOES_ON), "again", 0, "must be the same");
  }

  @Test
  void process_endsWith75_whileItsStoreIsLocked() throws Exception {
    Path store = Files.createDirectory(directory.resolve("store"));
    try (FileChannel file =
            FileChannel.open(
                store.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = file.lock()) {
      assertThat(lock.isValid()).isTrue();
      String node = Ports.roster("n1").get(0);
      String settings =
          """
          pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %1$s }
          raft-actors.node { node-id = n1, initial-nodes = ["n1@127.0.0.1:%1$s"] }
          raft-actors.persistence.rocksdb.store { directory = "%2$s", close-timeout = 1s }
          """;
      Process process =
          start(
              "locked",
              INCLUDE + settings.formatted(node.substring(node.lastIndexOf(':') + 1), store));
      assertEnds(process, "locked", 75, store.toString());
    }
  }
}
