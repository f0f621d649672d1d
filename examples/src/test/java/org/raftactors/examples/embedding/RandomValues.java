package org.raftactors.examples.embedding;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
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

/** A large state on disk for measurements. Its values are random, so they cannot be compressed. */
final class RandomValues {
  private static final int VALUE_BYTES = 64 << 10;
  private static final int IN_FLIGHT = 64;

  private final int keys;
  private final SplittableRandom random = new SplittableRandom(1);

  /** Stores each command as the value of its key. A query tells whether a key has a value. */
  private static final class Values implements DiskMachine<byte[], String, String> {
    @Override
    public String apply(ApplyContext context, byte[] command, DiskState state) {
      state.of(keyOf(command)).put("value", PlainCodecs.BYTES, command);
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return Boolean.toString(state.of(key).get("value", PlainCodecs.BYTES).isPresent());
    }
  }

  RandomValues(long dataBytes) {
    this.keys = (int) (dataBytes / VALUE_BYTES);
  }

  static RaftApplication<byte[], String, String> application(ActorSystem<?> system) {
    return application(StateStore.get(system));
  }

  static RaftApplication<byte[], String, String> application(StateStore store) {
    return RaftApplication.of(
        new Codecs<>(PlainCodecs.BYTES, PlainCodecs.TEXT, PlainCodecs.TEXT)
            .withKeys(RandomValues::keyOf, key -> key),
        store.recording(new Values()));
  }

  /** Names a key that the fill has written, counted from the last key. */
  String keyFromTheEnd(int number) {
    return "k" + Math.max(0, keys - 1 - number);
  }

  /** Fills all keys, and then writes a multiple of the data to random keys. */
  CompletableFuture<Done> write(
      TestCluster cluster, NodeId node, int overwrites, AtomicLong acknowledged) {
    ActorSystem<?> system = cluster.system(node);
    return Source.range(0, Math.multiplyExact(1 + overwrites, keys) - 1)
        .map(this::command)
        .via(
            RaftFlow.of(cluster.client(node, application(system)))
                .withMaxInFlight(IN_FLIGHT)
                .withDeadline(Duration.ofMinutes(5))
                .commands())
        .runForeach(committed -> acknowledged.addAndGet(VALUE_BYTES), system)
        .toCompletableFuture();
  }

  private byte[] command(int number) {
    byte[] command = new byte[VALUE_BYTES];
    random.nextBytes(command);
    ByteBuffer.wrap(command).putInt(number < keys ? number : random.nextInt(keys));
    return command;
  }

  private static String keyOf(byte[] command) {
    return "k" + ByteBuffer.wrap(command).getInt();
  }
}
