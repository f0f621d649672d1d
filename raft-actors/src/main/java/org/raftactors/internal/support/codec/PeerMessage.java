package org.raftactors.internal.support.codec;

import java.nio.charset.StandardCharsets;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.util.Hashes;

/**
 * The envelope of everything that one replica says to another. It names both ends, so that a
 * message that reaches a replica of another cluster, of another partition or of another generation
 * is recognized and dropped.
 *
 * @param group fingerprint of cluster id and partition, see {@link #group(ReplicaSpec)}
 * @param from the sending replica
 * @param to the replica that it is meant for
 * @param direct the actor of the sending replica itself, so that answers need not go through its
 *     stable parent; null on messages that are too frequent to carry it
 * @param link address at which the sender's actor system takes links; null on frequent messages,
 *     and if it takes none
 * @param message content of the envelope
 * @param level the {@linkplain FormatLevel peer level} of the sender, on answers to heartbeats and
 *     vote requests; otherwise 0
 */
public record PeerMessage(
    long group,
    ReplicaId from,
    ReplicaId to,
    @Nullable ActorRef<RaftPartition.Command> direct,
    @Nullable LinkAddress link,
    RaftMessage message,
    int level)
    implements RaftPartition.Command {

  /**
   * A message that does not tell the sender's level.
   *
   * @param group as above
   * @param from as above
   * @param to as above
   * @param direct as above
   * @param link as above
   * @param message content of the envelope
   */
  public PeerMessage(
      long group,
      ReplicaId from,
      ReplicaId to,
      @Nullable ActorRef<RaftPartition.Command> direct,
      @Nullable LinkAddress link,
      RaftMessage message) {
    this(group, from, to, direct, link, message, 0);
  }

  /**
   * A message that tells nothing about the ways to its sender.
   *
   * @param group as above
   * @param from as above
   * @param to as above
   * @param message content of the envelope
   */
  public PeerMessage(long group, ReplicaId from, ReplicaId to, RaftMessage message) {
    this(group, from, to, null, null, message);
  }

  /**
   * Tells whether messages of a kind say the level of their sender.
   *
   * @param message any
   * @return true for answers that every leader gets from every member
   */
  public static boolean tellsLevel(RaftMessage message) {
    return message instanceof HeartbeatAck || message instanceof VoteResponse;
  }

  /**
   * The fingerprint that replicas of one partition share.
   *
   * @param spec any replica of the partition
   * @return 64 bits over cluster id and partition, the same in every process and release
   */
  public static long group(ReplicaSpec spec) {
    return group(spec.clusterId(), spec.partition());
  }

  /** The same fingerprint, of its parts. */
  public static long group(String clusterId, PartitionId partition) {
    long hash = 0xcbf29ce484222325L; // FNV-1a, then mixed with the partition
    for (byte b : clusterId.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (b & 0xff)) * 0x100000001b3L;
    }
    return Hashes.murmur(hash ^ Hashes.murmur(partition.value()));
  }
}
