package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftFlow;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/**
 * Measures the peak of a node's directory, and holds it against the manual's factor. The factor
 * applies to states that are larger than the default intervals of snapshots, so the test needs
 * several gibibytes of disk and runs only on request: {@code -Ddisk.mebibytes=512}.
 */
@EnabledIfSystemProperty(named = "disk.mebibytes", matches = "\\d+")
class DiskToPlanTest {
  private static final int VALUE_BYTES = 64 << 10;

  private final long dataBytes = Long.getLong("disk.mebibytes", 0) << 20;
  private final int keys = (int) (dataBytes / VALUE_BYTES);
  private final SplittableRandom random = new SplittableRandom(1);

  private static final class Values implements DiskMachine<byte[], String, String> {
    @Override
    public String apply(ApplyContext context, byte[] command, DiskState state) {
      state.of(keyOf(command)).put("value", PlainCodecs.BYTES, command);
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return "";
    }
  }

  @Test
  void overwrittenData_needsAtMostThirteenTimesItsSize() {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(DiskToPlanTest::application)
            .nodes(1)
            .settings("raft-actors.node.partitions = 1")
            .timeout(Duration.ofMinutes(30))
            .start()) {
      NodeId node = cluster.nodes().get(0);
      File directory = cluster.directory(node).toFile();
      var client = cluster.client(node, application(cluster.system(node)));
      long peak =
          cluster.await(
              Source.range(0, 5 * keys - 1)
                  .map(this::command)
                  .via(
                      RaftFlow.of(client)
                          .withMaxInFlight(16)
                          .withDeadline(Duration.ofMinutes(2))
                          .commands())
                  .grouped(256)
                  .runFold(
                      0L, (most, any) -> Math.max(most, size(directory)), cluster.system(node)));
      double factor = (double) peak / dataBytes;
      System.out.printf("The directory peaked at %.1f times the data.%n", factor);
      assertThat(factor).isBetween(1.0, 13.0);
    }
  }

  /** The first commands fill all keys, and the later commands overwrite random keys. */
  private byte[] command(int number) {
    byte[] command = new byte[VALUE_BYTES];
    random.nextBytes(command);
    ByteBuffer.wrap(command).putInt(number < keys ? number : random.nextInt(keys));
    return command;
  }

  private static String keyOf(byte[] command) {
    return "k" + ByteBuffer.wrap(command).getInt();
  }

  private static RaftApplication<byte[], String, String> application(ActorSystem<?> system) {
    return RaftApplication.of(
        new Codecs<>(PlainCodecs.BYTES, PlainCodecs.TEXT, PlainCodecs.TEXT)
            .withKeys(DiskToPlanTest::keyOf),
        StateStore.get(system).factory(new Values()));
  }

  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(DiskToPlanTest::size).sum();
  }
}
