package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.RealCluster;

/** A real node with a small state, whose usual logs would be much larger than its real volume. */
@Tag("release")
@Tag("nodes")
class NodeOnASmallVolumeTest {

  private static final int MIB = 1 << 20;
  private static final int KEYS = 32;
  private static final String SETTINGS =
      """
      raft-actors.node.partitions = 8
      raft-actors.persistence.rocksdb.store { min-free-disk = 32 MiB, max-wal-size = 32 MiB }
      """;

  @TempDir Path volume;
  private int written;

  @Test
  void node_goesFromEmptyToFullAndBack_withoutAnOperator() throws Exception {
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=96m", "tmpfs", volume.toString()),
        "no right to mount a file system");
    try (RealCluster cluster = new RealCluster(volume, "n1")) {
      start(cluster);
      while (written < 2_400) {
        write(cluster);
      }

      // Another program takes a part of the reserve, while the node has logs behind its snapshots.
      while (free() > 48 * MIB) {
        write(cluster);
      }
      RaftNode node = cluster.get("n1").node();
      for (int key = 0; key < KEYS; key++) {
        done(node.takeSnapshot(node.partitionFor("k" + key), RealCluster.LONG));
      }
      cluster.down("n1");
      long ballast = Math.min(free() - 12 * MIB, 44 * MIB);
      Files.write(volume.resolve("ballast"), new byte[(int) ballast]);
      start(cluster);
      write(cluster);

      for (int i = written - KEYS; i < written; i++) {
        assertThat(cluster.read("n1", "k" + i % KEYS, ReadLevel.LINEARIZABLE)).isEqualTo(value(i));
      }
    } finally {
      assertThat(run("umount", "-l", volume.toString())).isTrue();
    }
  }

  private static void start(RealCluster cluster) {
    done(cluster.founder("n1", List.of("n1"), SETTINGS).started());
  }

  private void write(RealCluster cluster) {
    String key = "k" + written % KEYS;
    String value = value(written++);
    if (!(done(cluster.get("n1").client().propose(key, key + "=" + value, RealCluster.LONG))
        instanceof ProposalResult.Committed)) {
      // With ids, the kept results would make the state large.
      cluster.putWithoutId("n1", key, value);
    }
  }

  private static String value(int number) {
    byte[] noise = new byte[45_000];
    new SplittableRandom(number).nextBytes(noise);
    return Base64.getEncoder().encodeToString(noise);
  }

  private long free() {
    return volume.toFile().getUsableSpace();
  }

  private static boolean run(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command).start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    }
  }
}
