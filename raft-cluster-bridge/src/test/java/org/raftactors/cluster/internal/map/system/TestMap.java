package org.raftactors.cluster.internal.map.system;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotReader;
import org.raftactors.cluster.NodeId;
import org.raftactors.core.membership.ReplicaId;

/** A system partition without log and network: commands and answers go through their formats. */
public final class TestMap implements ApplyContext {

  /** The maps that were published, in order. */
  public final List<ClusterMap> published = new ArrayList<>();

  private final SystemMachine machine = new SystemMachine(published::add);

  /** With nodes n1 to n3, and 4 partitions that hold the key space. */
  public static TestMap founded() {
    TestMap map = new TestMap();
    map.apply(new SystemCommand.Found(4, List.of(node(1), node(2), node(3))));
    return map;
  }

  public static MappedNode node(int number) {
    return MappedNode.initial(new NodeId("n" + number), "s" + number, "host" + number, 7_000);
  }

  public static MappedNode node(int number, NodeStanding standing, int level) {
    return new MappedNode(
        new NodeId("n" + number), "s" + number, "host" + number, 7_000, "", level, true, standing);
  }

  public ClusterMap now() {
    return published.get(published.size() - 1);
  }

  public long version() {
    return published.isEmpty() ? 0 : now().version();
  }

  public MappedPartition partition(long id) {
    return Optional.ofNullable(now().partitions().get(new PartitionId(id))).orElseThrow();
  }

  public SystemAnswer apply(SystemCommand command) {
    SystemAnswer answer = machine.apply(this, copy(SystemMachine.CODECS.command(), command));
    machine.endBatch(0);
    return copy(SystemMachine.CODECS.result(), answer);
  }

  SystemAnswer query(long version) {
    return machine.query(copy(SystemMachine.CODECS.query(), new SystemQuery(version)));
  }

  /** Moves a replica; returns the answer. */
  public SystemAnswer assign(long partition, int node, long removed) {
    return apply(
        new SystemCommand.Assign(
            version(),
            new PartitionId(partition),
            Optional.of(new SystemCommand.NewReplica(new NodeId("n" + node), ReplicaRole.VOTER)),
            Optional.of(new ReplicaId(removed))));
  }

  static <T> T copy(Codec<T> codec, T value) {
    byte[] bytes = codec.encode(value);
    return codec.decode(bytes, 0, bytes.length);
  }

  /** Another replica that begins with a snapshot of this one. */
  TestMap restored() {
    TestMap other = new TestMap();
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    try {
      machine.snapshot().writeTo(state);
      other.machine.restore(new State(new ByteArrayInputStream(state.toByteArray())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return other;
  }

  private record State(InputStream state) implements SnapshotReader {

    @Override
    public long index() {
      return 1;
    }

    @Override
    public long term() {
      return 1;
    }
  }

  @Override
  public long index() {
    return 1;
  }

  @Override
  public long term() {
    return 1;
  }

  @Override
  public Instant timestamp() {
    return Instant.EPOCH;
  }

  @Override
  public RandomGenerator random() {
    return new Random(1);
  }
}
