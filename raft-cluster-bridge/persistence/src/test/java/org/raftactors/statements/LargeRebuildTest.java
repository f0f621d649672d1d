package org.raftactors.statements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.internal.support.util.Hashes;
import org.raftactors.statements.Cells.Edit;
import org.raftactors.statements.Cells.Kind;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * A node and its runner share a heap of 256 MiB, and die in the middle of a rebuild. {@code
 * -Drebuild.rows=5000000} is the full size.
 */
@Tag("release")
@Tag("nodes")
class LargeRebuildTest {
  private static final int KEYS = Integer.getInteger("rebuild.rows", 20_000) / Cells.FILLED_ROWS;
  private static final long ROWS = (long) KEYS * Cells.FILLED_ROWS;
  private static final int KILLED = 9;

  @Test
  void rebuild_continues_afterItsProcessHasDied(@TempDir Path directory) throws Exception {
    Totals totals = new Totals(directory.resolve("totals"), false);
    int port = FreePorts.one();
    run(directory, port, KILLED);
    assertThat(totals.read().rows).isBetween(ROWS / 4, ROWS / 2);
    run(directory, port, 0);
    long checksum = 0;
    for (long i = 0; i < ROWS; i++) {
      checksum += hash("key " + i / Cells.FILLED_ROWS, "row " + i % Cells.FILLED_ROWS);
    }
    Sums found = totals.read();
    assertThat(List.of(found.clears, found.rows, found.checksum))
        .containsExactly(1L, ROWS, checksum);
  }

  private static long hash(String key, String name) {
    return Hashes.murmur(((long) key.hashCode() << 32) + name.hashCode());
  }

  private static void run(Path directory, int port, int exitCode) throws Exception {
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=" + (ROWS > 1_000_000 ? 4 : 1),
                "-Djava.io.tmpdir=" + directory,
                "-Drebuild.rows=" + ROWS,
                "-cp",
                System.getProperty("java.class.path"),
                Totals.class.getName(),
                directory.toString(),
                String.valueOf(port))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int code = process.waitFor(180L + KEYS, TimeUnit.SECONDS) ? process.exitValue() : -1;
      assertThat(code).as("the exit code after %s", Files.readString(log)).isEqualTo(exitCode);
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  static final class Sums {
    String offset = "";
    long clears;
    long rows;
    long checksum;
    boolean isComplete;
  }

  /** The process, whose read model is a count and a checksum in one file with the offset. */
  public record Totals(Path file, boolean dies)
      implements OffsetStore<Sums>, RaftProjection.RowHandler<Sums> {
    public static void main(String[] arguments) {
      Path file = Path.of(arguments[0], "totals");
      boolean isFirst = !Files.exists(file);
      Map<String, Object> settings =
          Map.of(
              "pekko.remote.artery.canonical.hostname",
              "127.0.0.1",
              "pekko.remote.artery.canonical.port",
              arguments[1],
              "raft-actors.node.node-id",
              "n1",
              "raft-actors.node.initial-nodes",
              List.of("n1@127.0.0.1:" + arguments[1]),
              "raft-actors.node.form-cluster",
              "on",
              "raft-actors.node.partitions",
              2,
              "raft-actors.node.bootstrap",
              isFirst ? "on" : "off",
              "raft-actors.persistence.rocksdb.store.directory",
              Path.of(arguments[0], "data").toString());
      var system =
          ActorSystem.create(
              Behaviors.empty(),
              "rebuild",
              ConfigFactory.load(
                  ConfigFactory.parseMap(settings)
                      .withFallback(ConfigFactory.parseResources("raft-node.conf"))));
      var application = Cells.application(system);
      RaftNode node = RaftNode.get(system);
      await(node.start(application));
      var client = node.client(application);
      IntStream.range(0, isFirst ? KEYS : 0)
          .forEach(
              key -> Cells.send(client, new Edit("key " + key, Kind.FILL, "row ", "v".repeat(64))));
      Totals totals = new Totals(file, isFirst);
      RaftProjection.ofRows("totals", client, totals, "row ", totals).runOn(node);
    }

    Sums read() throws IOException {
      Sums sums = new Sums();
      if (Files.exists(file)) {
        List<String> lines = Files.readAllLines(file);
        sums.offset = lines.get(0);
        sums.clears = Long.parseLong(lines.get(1));
        sums.rows = Long.parseLong(lines.get(2));
        sums.checksum = Long.parseLong(lines.get(3));
      }
      return sums;
    }

    @Override
    public String load(String projection) throws IOException {
      return read().offset;
    }

    @Override
    public boolean commit(String projection, String expected, String next, Work<Sums> work)
        throws Exception {
      Sums sums = read();
      if (!sums.offset.equals(expected)) {
        return false;
      }
      work.run(sums);
      Files.write(file, List.of(next, "" + sums.clears, "" + sums.rows, "" + sums.checksum));
      if (sums.isComplete) {
        Runtime.getRuntime().halt(0);
      }
      return true;
    }

    @Override
    public void put(Sums sums, KeyedRow row) {
      sums.checksum += hash(row.key(), row.name());
      if (++sums.rows > ROWS / 2 && dies) {
        Runtime.getRuntime().halt(KILLED);
      }
    }

    @Override
    public void delete(Sums sums, String key, byte[] name) {
      throw new AssertionError("no row was deleted");
    }

    @Override
    public void deleteRange(Sums sums, String key, byte[] from, byte[] to) {
      delete(sums, key, from);
    }

    @Override
    public void clear(Sums sums) {
      sums.clears++;
    }

    @Override
    public void copied(Sums sums) {
      sums.isComplete = true;
    }
  }
}
