package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.nodesim.archive.WithArchive;
import org.raftactors.cluster.nodesim.resources.Scarcity;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.state.OnDisk;

/** A seed must give the same run in any JVM, whatever that JVM has run before. */
@Tag("release")
@Tag("planted")
class RepeatabilityTest {

  private static final long FIRST_SEED = Long.getLong("nodes.seed", 1);
  private static final int SCHEDULES = Integer.getInteger("nodes.schedules", 3);

  /** Writes the digests of some seeds to a file, after running the seeds in descending order. */
  public static void main(String[] arguments) throws IOException {
    long first = Long.parseLong(arguments[1]);
    List<String> digests = new ArrayList<>();
    for (long seed = first + Long.parseLong(arguments[2]) - 1; seed >= first; seed--) {
      digests.add(0, digest(seed));
    }
    Files.write(Path.of(arguments[0]), digests);
  }

  @Test
  void seed_givesTheSameTrace_inAnotherJvm(@TempDir Path directory) throws Exception {
    Path theirs = directory.resolve("digests");
    Path log = directory.resolve("log");
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=240m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                RepeatabilityTest.class.getName(),
                theirs.toString(),
                String.valueOf(FIRST_SEED),
                String.valueOf(SCHEDULES))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      List<String> ours =
          LongStream.range(FIRST_SEED, FIRST_SEED + SCHEDULES)
              .mapToObj(RepeatabilityTest::digest)
              .toList();
      assertThat(other.waitFor()).as(() -> readLog(log)).isZero();
      assertThat(Files.readAllLines(theirs)).isEqualTo(ours);
    } finally {
      other.destroyForcibly();
    }
  }

  /** With a bandwidth, the sizes of the messages decide when they arrive. */
  @Test
  void seed_givesTheSameTrace_withABandwidth() {
    Schedule schedule = Run.draw(FIRST_SEED).with(Map.of(Scarcity.BANDWIDTH, 1 << 20));

    assertThat(digest(schedule)).isEqualTo(digest(schedule));
  }

  private static String readLog(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Every third seed is also run with transfers between accounts, and with a log archive. */
  private static String digest(long seed) {
    Schedule schedule = Run.draw(seed);
    return digest(schedule)
        + (seed % 3 == 0 ? ", " + digest(WithArchive.of(OnDisk.withTransfers(schedule))) : "");
  }

  private static String digest(Schedule schedule) {
    Run.Outcome outcome = Run.of(schedule);
    return "seed %d: digest %x after %d tasks"
        .formatted(schedule.seed(), outcome.trace().digest(), outcome.counters().get("tasks"));
  }
}
