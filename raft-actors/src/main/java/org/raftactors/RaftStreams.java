package org.raftactors;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.stream.FollowedCommand;
import org.raftactors.internal.commands.stream.LogFeed;
import org.raftactors.internal.commands.stream.LogSource;
import org.raftactors.internal.commands.stream.LogSource.Emits;

/**
 * Streams of the commands that a partition has applied, in log order, each once. They leave out
 * entries without effect, such as the duplicate of a retried request. A ticket's command appears
 * where it was committed, and a timer's where it fired. The entries of elections, members and
 * sessions are left out, so the indexes have gaps. The elements are the same on every replica.
 * Thread-safe.
 *
 * <p>A stream never completes, and a slow consumer never slows writes down. It reads from one
 * replica, moves to another if that one fails or is cut off, and waits while none serves. It keeps
 * one page in memory, and its replica keeps the rest of the log for it, up to {@code
 * raft-actors.partition.log-kept-for-readers-bytes}. It fails with a {@link LogStreamException}, or
 * with what the codec throws. Only a stream of {@link #eventsAfter} goes on at a split or a merge.
 *
 * <p><b>Replicas.</b> A stream prefers the replica on its own node. It switches at once if its
 * replica crashes or is removed, and within about 10 s if its replica is silent or cut off from the
 * leader. A page is a third of {@code max-append-bytes}, or one larger entry. The replica stops
 * keeping the log when the stream ends, 30 s after the stream's process has died, or when the
 * replica restarts. For a consumer that is not running, only {@code log-kept-entries} and {@code
 * log-kept-bytes} decide how much log remains.
 *
 * <p><b>Failures.</b> A stream first emits all elements before its failure. To resume it, pass
 * {@link #after} the token of the last element whose commands you have all processed. A node's
 * stream also fails with an {@link IllegalArgumentException} if the node does not know the
 * partition, which can pass if the partition is new, and with an {@link IllegalStateException} if
 * the node has stopped. If the codec cannot read a command, upgrade the service and resume.
 *
 * <p><b>Several partitions.</b> A stream covers one partition, and there is no order between
 * partitions. To follow all partitions, use a {@code RaftProjection}, or run one stream for each
 * partition and keep a token for each. A node that has just started may still list its initial
 * partitions, so wait for {@code ClusterPartitions.latest} first.
 *
 * @param <C> commands
 */
public final class RaftStreams<C> {
  private final Function<FollowedCommand, C> decoder;

  /** The codec of the commands, or null if these streams have outcomes. */
  private final @Nullable Codec<C> codec;

  private final Function<PartitionId, List<ActorRef<RaftPartition.Command>>> replicas;

  private RaftStreams(
      Function<FollowedCommand, C> decoder,
      @Nullable Codec<C> codec,
      Function<PartitionId, List<ActorRef<RaftPartition.Command>>> replicas) {
    this.decoder = decoder;
    this.codec = codec;
    this.replicas = replicas;
  }

  /**
   * Streams from replicas that run as plain actors. A node provides its own.
   *
   * @param codec of the commands
   * @param replicas gives the present replicas of a partition, the preferred one first; called for
   *     each page, on the stream's thread
   * @param <C> commands
   * @return the streams
   */
  public static <C> RaftStreams<C> of(
      Codec<C> codec, Function<PartitionId, List<ActorRef<RaftPartition.Command>>> replicas) {
    return new RaftStreams<>(command -> command.decode(codec), codec, replicas);
  }

  /**
   * Adds each command's sender, result and changed rows.
   *
   * @param results the application's codec for results
   * @param <R> results
   * @return the same streams, with an {@link Applied} in the place of each command
   * @throws IllegalStateException if these streams already have outcomes
   */
  public <R> RaftStreams<Applied<C, R>> withOutcomes(Codec<R> results) {
    Codec<C> commands = codec;
    if (commands == null) {
      throw new IllegalStateException("these streams already have outcomes");
    }
    return new RaftStreams<>(command -> command.withOutcome(commands, results), null, replicas);
  }

  /**
   * Streams everything behind a position.
   *
   * @param token of an element, a write or a read, from any replica. Its own entry is left out with
   *     all its commands, so pass an element's token only once you have processed them all
   * @return a source that can be run many times
   */
  public Source<Committed<C>, NotUsed> after(Token token) {
    return source(token.partition(), Optional.of(token));
  }

  /**
   * Streams everything behind a position, and goes on at splits and merges, which are elements,
   * too. The consumer must act on each of them: the stream stays with its partition.
   *
   * <p>To get every command of a key once and in order, handle each {@link RangeChange.Kind} as its
   * constant describes.
   *
   * <p>The last step of a merge deletes the log of the partition that ends. That step waits until
   * every running stream of that partition has fetched the seal, for {@code
   * raft-actors.reshaping.wait-for-readers} at most. It does not wait for a stream that has failed
   * or is restarting, so a lagging consumer can miss the last commands. The consumer notices that
   * at the absorption, because the source is gone and {@link RangeChange#follows} is false. It must
   * then rebuild the source's keys from the state.
   *
   * @param token as for {@link #after}, or {@link RangeChange#childStart}
   * @return a source that can be run many times
   */
  public Source<LogEvent<C>, NotUsed> eventsAfter(Token token) {
    return events(token.partition(), Optional.of(token), Emits.CHANGES);
  }

  /**
   * Streams a partition from its first entry, as {@link #eventsAfter} does.
   *
   * @param partition the partition
   * @return a source that fails as that of {@link #fromStart}
   */
  public Source<LogEvent<C>, NotUsed> eventsFromStart(PartitionId partition) {
    return eventsAfter(LogFeed.start(partition));
  }

  /**
   * Streams a partition from its first entry.
   *
   * @param partition the partition
   * @return a source that fails with {@link LogCompactedException} if that entry is gone, or if the
   *     partition began with the state of a parent
   */
  public Source<Committed<C>, NotUsed> fromStart(PartitionId partition) {
    return after(LogFeed.start(partition));
  }

  /**
   * Streams new entries only. The stream finds the end of the log shortly after it is run, and
   * leaves out what is committed until then. For an exact beginning, use {@link #after} with the
   * token of a read.
   *
   * @param partition the partition
   * @return a source without any write that was acknowledged before it is run
   */
  public Source<Committed<C>, NotUsed> fromNow(PartitionId partition) {
    return source(partition, Optional.empty());
  }

  private Source<Committed<C>, NotUsed> source(PartitionId partition, Optional<Token> after) {
    return events(partition, after, Emits.COMMANDS).map(event -> (Committed<C>) event);
  }

  private Source<LogEvent<C>, NotUsed> events(
      PartitionId partition, Optional<Token> after, Emits emits) {
    return Source.fromGraph(
        new LogSource<>(
            partition, after, () -> replicas.apply(partition), decoder, codec == null, emits));
  }
}
