package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.network.clientlink.ClientLink;
import org.raftactors.internal.network.remoting.BatchFences;
import org.raftactors.internal.support.tracing.TracedPayloads;
import org.raftactors.internal.support.tracing.TracedPayloads.Traces;

/**
 * Sends the messages of one pipeline, either by a {@link ClientLink} or by remoting. A message on
 * one of them could overtake the messages on the other, so all messages go the same way until the
 * pipeline {@linkplain #choose chooses} again. {@link BatchFences} stop the batches that the
 * pipeline has given up by then. Guarded by the lock of the pipeline's owner.
 */
public final class WriteWay {

  /**
   * The steps that give back the room of a message.
   *
   * @param arrived to be run at each answer
   * @param settled to be run once, when no answer is awaited any more
   */
  public record Sent(Runnable arrived, Runnable settled) {
    public static final Sent NOTHING = new Sent(() -> {}, () -> {});
  }

  /** Bytes that a command takes in a message besides its own, generously. */
  public static final int OVERHEAD_BYTES = 32;

  /**
   * A pipeline that has outgrown the link avoids it for this time, since each change costs a wait.
   */
  private static final long REST = Duration.ofSeconds(5).toNanos();

  private final ClientEnvironment environment;
  private final PartitionId partition;
  private long restUntil;

  /** Null for remoting. */
  private ClientLink.@Nullable Way link;

  public WriteWay(ClientEnvironment environment, PartitionId partition) {
    this.environment = environment;
    this.partition = partition;
  }

  /** The most that a message with several commands carries; a larger command goes alone. */
  public static int maxBatchBytes(int maxRequestBytes) {
    return Math.min(64 << 10, maxRequestBytes / 2);
  }

  /** Returns the bytes that some commands take in a message. */
  public static long bytesOf(List<Payload> commands) {
    long bytes = 0;
    for (Payload command : commands) {
      bytes += command.length() + OVERHEAD_BYTES;
    }
    return bytes;
  }

  /**
   * Adds their traces to the commands of a message, unless it could then exceed a frame. The room
   * for a message's envelope always holds one trace.
   */
  public List<Payload> traced(List<Payload> commands, IntFunction<Traces> traces) {
    List<Payload> traced = TracedPayloads.of(commands, traces);
    int bytes = TracedPayloads.bytesOfTraces(traced);
    boolean fits =
        bytes <= TracedPayloads.BYTES_OF_TRACE
            || !environment.large().exceedsFrame(bytesOf(commands) + bytes);
    return bytes > 0 && fits ? traced : commands;
  }

  /** Chooses the way for a message with these commands, and for those that follow it. */
  public void choose(
      ReplicaId id, ActorRef<RaftPartition.Command> replica, List<Payload> commands) {
    ClientLink.Way found =
        environment.now() < restUntil ? null : environment.linkTo(partition, id, replica);
    link = found != null && found.hasRoomForCommands(bytesOf(commands)) ? found : null;
  }

  /** Tells whether so many bytes may follow on the chosen way. If not, remoting is chosen next. */
  public boolean mayFollow(long bytes) {
    if (link == null || (link.isSound() && link.hasRoomForCommands(bytes))) {
      return true;
    }
    restUntil = environment.now() + REST;
    return false;
  }

  /** Tells whether the chosen way is a link that has broken, or that stalls. */
  public boolean isInDoubt() {
    return link != null && !link.isSound();
  }

  /** Tells whether the chosen way is a link that has broken. */
  public boolean isBroken() {
    return link != null && link.isBroken();
  }

  /** Sends a message to the node for which the way was chosen. */
  public Sent send(
      ActorRef<RaftPartition.Command> replica,
      RaftPartition.Command message,
      List<Payload> commands) {
    if (link != null) {
      return new Sent(() -> {}, link.send(replica, message, bytesOf(commands)));
    }
    int bytes = commands.size() == 1 ? commands.get(0).length() : environment.maxBatchBytes();
    replica.tell(environment.large().fit(replica, message, bytes));
    return new Sent(environment.links().sent(replica, commands), () -> {});
  }
}
