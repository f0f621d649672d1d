package org.raftactors.internal.core.membership;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.core.membership.ReplicaId;

/**
 * The bytes of a configuration, little-endian, the same in log entries, journals and snapshots:
 * form 1 (byte); voters, learners and outgoing voters (int count and longs each); last replica id,
 * generation (longs); flags (byte, 1 = sealed). In a log entry an attachment follows (int length,
 * bytes), which is empty unless keys change their owner.
 */
public final class ConfigurationFormat {

  private static final byte FORM = 1;
  private static final byte SEALED = 1;

  private ConfigurationFormat() {}

  /**
   * Writes a configuration.
   *
   * @param configuration any
   * @return its bytes
   */
  public static byte[] write(Configuration configuration) {
    return put(configuration, 0).array();
  }

  /**
   * Writes the payload of a log entry.
   *
   * @param configuration members that the entry states
   * @return the bytes of the entry
   */
  public static byte[] writeEntry(Configuration configuration) {
    return writeEntry(configuration, new byte[0]);
  }

  /**
   * Writes the payload of a log entry with an attachment.
   *
   * @param configuration members and fence that the entry states
   * @param attachment its bytes
   * @return the bytes of the entry
   */
  public static byte[] writeEntry(Configuration configuration, byte[] attachment) {
    return put(configuration, Integer.BYTES + attachment.length)
        .putInt(attachment.length)
        .put(attachment)
        .array();
  }

  /** Returns the number of bytes that {@link #write} gives. */
  public static int sizeOf(Configuration configuration) {
    int replicas =
        configuration.voters().size()
            + configuration.learners().size()
            + configuration.outgoing().size();
    return 1 + 3 * Integer.BYTES + (replicas + 2) * Long.BYTES + 1;
  }

  private static ByteBuffer put(Configuration configuration, int more) {
    ByteBuffer out = ByteBuffer.allocate(sizeOf(configuration) + more);
    out.order(ByteOrder.LITTLE_ENDIAN).put(FORM);
    putReplicas(out, configuration.voters());
    putReplicas(out, configuration.learners());
    putReplicas(out, configuration.outgoing());
    out.putLong(configuration.lastReplica());
    out.putLong(configuration.fence().generation());
    return out.put(configuration.fence().sealed() ? SEALED : 0);
  }

  /**
   * Reads a configuration.
   *
   * @param in stands before it, and behind it afterwards
   * @return the configuration
   * @throws IllegalArgumentException if these are no such bytes, or those of a later release
   */
  public static Configuration read(ByteBuffer in) {
    in.order(ByteOrder.LITTLE_ENDIAN);
    byte form = need(in, 1).get();
    if (form != FORM) {
      throw new IllegalArgumentException(
          "configuration of form " + form + ", this release reads form " + FORM);
    }
    List<ReplicaId> voters = getReplicas(in);
    List<ReplicaId> learners = getReplicas(in);
    List<ReplicaId> outgoing = getReplicas(in);
    long lastReplica = need(in, 2 * Long.BYTES + 1).getLong();
    long generation = in.getLong();
    byte flags = in.get();
    if ((flags & ~SEALED) != 0) {
      throw new IllegalArgumentException("configuration with unknown flags " + flags);
    }
    Fence fence = new Fence(generation, flags == SEALED);
    return new Configuration(voters, learners, outgoing, lastReplica, fence);
  }

  /**
   * Reads the payload of a log entry.
   *
   * @param in the bytes of the entry
   * @return members that the entry states
   * @throws IllegalArgumentException if it cannot be read
   */
  public static Configuration readEntry(ByteBuffer in) {
    Configuration configuration = read(in);
    getAttachment(in);
    return configuration;
  }

  /**
   * Finds the attachment in the payload of a log entry.
   *
   * @param in the bytes of the entry
   * @return the bytes of the attachment, perhaps none
   * @throws IllegalArgumentException if the entry cannot be read
   */
  public static ByteBuffer readAttachment(ByteBuffer in) {
    read(in);
    return getAttachment(in);
  }

  private static ByteBuffer getAttachment(ByteBuffer in) {
    int length = need(in, Integer.BYTES).getInt();
    return need(in, length).slice(in.position(), length);
  }

  /**
   * Writes a count and the ids of the replicas.
   *
   * @param out a buffer of either byte order
   * @param replicas the ids to write
   */
  public static void putReplicas(ByteBuffer out, List<ReplicaId> replicas) {
    out.putInt(replicas.size());
    for (int i = 0; i < replicas.size(); i++) {
      out.putLong(replicas.get(i).value());
    }
  }

  private static List<ReplicaId> getReplicas(ByteBuffer in) {
    int count = need(in, Integer.BYTES).getInt();
    if (count < 0 || count > in.remaining() / Long.BYTES) {
      throw new IllegalArgumentException(count + " replicas do not fit into what is left");
    }
    List<ReplicaId> replicas = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      replicas.add(new ReplicaId(in.getLong()));
    }
    return replicas;
  }

  private static ByteBuffer need(ByteBuffer in, int bytes) {
    if (bytes < 0 || in.remaining() < bytes) {
      throw new IllegalArgumentException("configuration that is cut off");
    }
    return in;
  }
}
