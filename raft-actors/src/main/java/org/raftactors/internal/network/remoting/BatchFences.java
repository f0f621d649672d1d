package org.raftactors.internal.network.remoting;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.requests.ProposeBatch;

/**
 * Keeps a batch that its client has given up from being applied after later batches of that client.
 * A client reaches a replica by remoting, by a link or through a relay. Each way keeps its own
 * order, but a batch that is delayed on one way can be overtaken on another way.
 *
 * <p>After a client has given up a batch without an answer, it marks its next batches to that
 * replica as <b>fences</b>, until one of them is committed. A replica that has taken a fence drops
 * the earlier batches of the same <b>lane</b>, which is one client's pipeline to the partition. The
 * replica checks each batch when it takes the batch from its mailbox, so no queue comes after the
 * check. Nobody waits for the answer to a dropped batch.
 *
 * <p>The mark and the lane are bits of the batch's id. Other programs choose their ids freely, so
 * only batches that name {@link #REPLIES} are checked.
 *
 * <p>One for an actor system, so that fences outlast the restart or sleep of a replica.
 * Thread-safe. Nothing is durable, and only the latest {@link #MAX_FENCES} lanes are remembered.
 * Lanes are counted modulo 65,536, so two pipelines may share a lane. A batch that is wrongly
 * dropped for that ends as unknown.
 */
public final class BatchFences implements Extension {

  /** The name of the system actor that gets the answers for all clients of an actor system. */
  public static final String REPLIES = "raft-batch-replies";

  static final int MAX_FENCES = 16_384;

  /** These bits count the batches of an actor system, for twenty years at 100,000 a second. */
  private static final int NUMBER_BITS = 46;

  private static final int LANE_BITS = 16;
  private static final long FENCE = 1L << (NUMBER_BITS + LANE_BITS);

  /**
   * One client's pipeline to a partition.
   *
   * @param client the path of its {@link #REPLIES}, which differs for each run of its process
   */
  private record Lane(String client, PartitionId partition, long lane) {}

  private static final class Id extends ExtensionId<BatchFences> {
    @Override
    public BatchFences createExtension(ActorSystem<?> system) {
      return new BatchFences();
    }
  }

  private static final Id ID = new Id();

  /** The number of each lane's latest fence, oldest first. Guarded by this object. */
  private final Map<Lane, Long> fences = new LinkedHashMap<>();

  private volatile boolean hasFences;

  BatchFences() {}

  /** Returns the fences of an actor system. */
  public static BatchFences get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the bits that a lane adds to the number of a batch to make its id. */
  public static long marks(int lane, boolean isFence) {
    return ((lane & ((1L << LANE_BITS) - 1)) << NUMBER_BITS) | (isFence ? FENCE : 0);
  }

  public static boolean isFence(long id) {
    return (id & FENCE) != 0;
  }

  /** Returns the part of an id that grows with each batch. */
  public static long numberOf(long id) {
    return id & ((1L << NUMBER_BITS) - 1);
  }

  /** Notes a batch that a replica is about to take. Returns false if the replica must drop it. */
  public boolean admits(PartitionId partition, ProposeBatch batch) {
    boolean isFence = isFence(batch.id());
    if (!(isFence || hasFences) || batch.replyTo().path().address().hasLocalScope()) {
      return true;
    }
    String client = RequestRelay.askerOf(batch.replyTo().path());
    if (!client.contains("/system/" + REPLIES + "#")) {
      return true;
    }
    Lane lane = new Lane(client, partition, (batch.id() & ~FENCE) >>> NUMBER_BITS);
    return admits(lane, numberOf(batch.id()), isFence);
  }

  private synchronized boolean admits(Lane lane, long number, boolean isFence) {
    if (number < fences.getOrDefault(lane, 0L)) {
      return false;
    }
    if (isFence) {
      hasFences = true;
      fences.remove(lane);
      fences.put(lane, number);
      if (fences.size() > MAX_FENCES) {
        fences.remove(fences.keySet().iterator().next());
      }
    }
    return true;
  }
}
