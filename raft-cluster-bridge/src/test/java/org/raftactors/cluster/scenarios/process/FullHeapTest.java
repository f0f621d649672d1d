package org.raftactors.cluster.scenarios.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.ChildProcess;
import org.raftactors.cluster.fixtures.Ports;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Three processes fill the shares that stay full, and are then flooded with large requests and
 * results. Prints the peak of each share in percent. {@code -Dheap.mebibytes} sets their heap.
 */
@Tag("release")
@Tag("processes")
class FullHeapTest {

  private static final Logger LOG = LoggerFactory.getLogger(FullHeapTest.class);
  private static final int HEAP = Integer.getInteger("heap.mebibytes", 256);

  private final List<ChildProcess> nodes = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    nodes.forEach(ChildProcess::close);
    for (ChildProcess node : nodes) {
      LOG.warn("a node has ended with {}:{}", node.status(), node.log());
    }
  }

  @Test
  void nodes_rejectWorkAndGoOn_whenTheirSharesAreFull(@TempDir Path directory) throws IOException {
    String roster = String.join(",", Ports.roster("a", "b", "c"));
    var options =
        List.of(
            "-Xmx" + HEAP + "m",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:-UseSerialGC",
            "-XX:+UseParallelGC");
    for (String id : List.of("a", "b", "c")) {
      Path unpacked = Files.createDirectory(directory.resolve("native-" + id));
      nodes.add(
          ChildProcess.start(
              FloodedNode.class, options, unpacked, id, directory.toString(), roster));
    }
    nodes.forEach(ChildProcess::awaitStart);
    List<ChildProcess> first = nodes.subList(0, 1);
    List<ChildProcess> last = nodes.subList(2, 3);
    for (String load : List.of("cache", "results", "tables")) {
      run(load, first);
    }

    run("hang", last);
    run("backlog", first);
    assertThat(run("sample", last).get(0).getInt("BACKLOG")).isBetween(50, 200);

    List<Config> peaks = run("storm", nodes);
    assertThat(peaks).allSatisfy(each -> assertThat(each.getInt("all")).isBetween(40, 100));
    assertThat(peaks).anySatisfy(each -> assertThat(each.getInt("rejected")).isPositive());
    run("largest", first);
    run("sample", nodes);
  }

  private static List<Config> run(String load, List<ChildProcess> where) throws IOException {
    for (ChildProcess node : where) {
      node.tell(load);
    }
    List<Config> peaks = new ArrayList<>();
    for (ChildProcess node : where) {
      String answer = node.answer(load, Duration.ofSeconds(Math.max(60, HEAP / 4)));
      LOG.warn("peaks after {}: {}", load, answer);
      peaks.add(ConfigFactory.parseString(answer));
    }
    return peaks;
  }
}
