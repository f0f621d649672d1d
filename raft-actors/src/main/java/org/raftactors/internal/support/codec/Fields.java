package org.raftactors.internal.support.codec;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.write.HardState;

/** Values that several formats contain. */
final class Fields {

  private Fields() {}

  static void putPosition(ByteWriter out, LogPosition position) {
    out.putLong(position.index());
    out.putLong(position.term());
  }

  static LogPosition getPosition(ByteReader in) {
    return new LogPosition(in.getLongAtLeast(0, "index"), in.getLongAtLeast(0, "term"));
  }

  static ReplicaId getReplica(ByteReader in) {
    return new ReplicaId(in.getLongAtLeast(1, "replica id"));
  }

  /** Nobody is 0, which no replica is called. */
  static void putOptionalReplica(ByteWriter out, @Nullable ReplicaId replica) {
    out.putLong(replica == null ? 0 : replica.value());
  }

  static @Nullable ReplicaId getOptionalReplica(ByteReader in) {
    long value = in.getLongAtLeast(0, "replica id");
    return value == 0 ? null : new ReplicaId(value);
  }

  static void putHardState(ByteWriter out, HardState hardState) {
    out.putLong(hardState.term());
    putOptionalReplica(out, hardState.votedFor());
  }

  static HardState getHardState(ByteReader in) {
    return new HardState(in.getLongAtLeast(0, "term"), getOptionalReplica(in));
  }

  static int sizeOfBase(SnapshotBase base, boolean plain) {
    Configuration configuration = base.configuration();
    return plain
        ? 8 + 8 + 4 + 4 + 8 * (configuration.voters().size() + configuration.learners().size())
        : 8 + 8 + ConfigurationFormat.sizeOf(configuration);
  }

  /** Writes a base as the first release does, whose configuration must be plain. */
  static void putPlainBase(ByteWriter out, SnapshotBase base) {
    putPosition(out, base.position());
    putReplicas(out, base.configuration().voters());
    putReplicas(out, base.configuration().learners());
  }

  static SnapshotBase getPlainBase(ByteReader in) {
    LogPosition position = getPosition(in);
    List<ReplicaId> voters = getReplicas(in);
    List<ReplicaId> learners = getReplicas(in);
    return new SnapshotBase(position, new Configuration(voters, learners));
  }

  static void putBase(ByteWriter out, SnapshotBase base) {
    putPosition(out, base.position());
    putConfiguration(out, base.configuration());
  }

  static SnapshotBase getBase(ByteReader in) {
    return new SnapshotBase(getPosition(in), getConfiguration(in));
  }

  static void putConfiguration(ByteWriter out, Configuration configuration) {
    byte[] bytes = ConfigurationFormat.write(configuration);
    out.putRaw(bytes, 0, bytes.length);
  }

  static Configuration getConfiguration(ByteReader in) {
    ByteBuffer rest = ByteBuffer.wrap(in.array(), in.position(), in.remaining());
    Configuration configuration = ConfigurationFormat.read(rest);
    in.skip(rest.position() - in.position());
    return configuration;
  }

  /** For a count that was covered by the header's checksum and stands before that checksum. */
  static void checkEntryCount(ByteReader in, int count) {
    if (count < 0 || (long) count * EntryFrames.HEADER_BYTES > in.remaining()) {
      throw in.malformed(count + " entries do not fit into what is left");
    }
  }

  private static void putReplicas(ByteWriter out, List<ReplicaId> replicas) {
    out.putInt(replicas.size());
    for (ReplicaId replica : replicas) {
      out.putLong(replica.value());
    }
  }

  private static List<ReplicaId> getReplicas(ByteReader in) {
    int count = in.getCount("replicas", 8);
    List<ReplicaId> replicas = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      replicas.add(getReplica(in));
    }
    return replicas;
  }
}
