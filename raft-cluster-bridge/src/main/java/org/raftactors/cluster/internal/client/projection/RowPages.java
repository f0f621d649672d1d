package org.raftactors.cluster.internal.client.projection;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.cluster.internal.client.ResultDecoding;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.pekko.OwnStreams;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.util.KeySpace;

/** Reads the rows with one prefix in linearizable pages, through a client. Thread-safe. */
public final class RowPages {
  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final int PARALLEL_READS = 16;
  private static final ResultDecoding<Packet> PACKETS = new ResultDecoding<>(RowPage.PACKETS);

  /** No runner can begin a copy until the nodes have been switched to recording. */
  static final class NotRecordingException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NotRecordingException(PartitionId partition) {
      super("RaftProjection.ofRows needs StateStore.recording, which " + partition + " lacks");
    }
  }

  private final ClientLogs logs;
  private final byte[] prefix;

  /** Throws an {@link IllegalArgumentException} if the prefix is no proper text. */
  public RowPages(ClientLogs logs, String prefix) {
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(prefix)) {
      throw new IllegalArgumentException(
          "prefix = " + LogText.key(prefix) + ": must not have half of a surrogate pair");
    }
    this.logs = logs;
    this.prefix = prefix.getBytes(StandardCharsets.UTF_8);
  }

  public byte[] prefix() {
    return prefix.clone();
  }

  public KeySpace keys() {
    return logs.host.keys();
  }

  /** Returns all pages. It reads the next page while the consumer handles a page. */
  public Source<RowPage, NotUsed> all() {
    return Source.unfoldAsync(RowPage.cursorAt(0), this::unfold)
        .buffer(1, OverflowStrategy.backpressure());
  }

  private CompletionStage<Optional<Pair<byte[], RowPage>>> unfold(byte[] cursor) {
    return cursor.length == 0
        ? CompletableFuture.completedFuture(Optional.empty())
        : at(cursor)
            .thenApply(page -> Optional.of(Pair.create(page.result().next(), page.result())));
  }

  /** Reads the page at a cursor from its present owner, and follows a split or merge. */
  public CompletionStage<ReadResult.Answered<RowPage>> at(byte[] cursor) {
    long position = RowPage.positionOf(cursor);
    MappedPartition owner = logs.ownerOf(position);
    return ask(owner, cursor)
        .thenCompose(
            answer ->
                answer instanceof Rejection && !logs.ownerOf(position).equals(owner)
                    ? at(cursor)
                    : CompletableFuture.completedFuture(pageOf(owner, answer)));
  }

  /** Returns the offset with which a copy begins. It has the present token of each partition. */
  CompletionStage<Offset> beginning(Lineage lineage) {
    Offset first = lineage.beforeRebuild().with(RowProgress.of(prefix, RowPage.cursorAt(0)));
    if (first.unread().isEmpty()) {
      return CompletableFuture.failedStage(
          new IllegalStateException("the partitions of the projection have been removed"));
    }
    var tokens =
        Source.from(first.unread().keySet())
            .map(logs::find)
            .mapAsync(
                PARALLEL_READS,
                each ->
                    ask(each, new byte[0])
                        .thenApply(answer -> tokenOf(pageOf(each, answer), lineage)));
    return Stages.plain(
        tokens.runFold(first, Offset::afterReading, OwnStreams.of(logs.engine.system())),
        logs.engine.process().executor());
  }

  /** The ranges of one map cover each key once, so all tokens must be of its generations. */
  private static Token tokenOf(ReadResult.Answered<RowPage> page, Lineage lineage) {
    Token token = page.token();
    if (!page.result().records()) {
      throw new NotRecordingException(token.partition());
    } else if (!lineage.isIn(token.partition(), token.generation())) {
      throw new IllegalStateException(token.partition() + " is being split or merged");
    }
    return token;
  }

  private CompletionStage<ReadResult<Packet>> ask(MappedPartition partition, byte[] cursor) {
    return ask(partition, cursor, DEADLINE);
  }

  CompletionStage<ReadResult<Packet>> ask(
      MappedPartition partition, byte[] cursor, Duration within) {
    long last = partition.range().map(PositionRange::last).orElse(-1L);
    byte[] query = new RowPage.Query(prefix, cursor, last).encode();
    return logs.engine.read(partition, query, ReadLevel.LINEARIZABLE, within, PACKETS);
  }

  private static ReadResult.Answered<RowPage> pageOf(
      MappedPartition from, ReadResult<Packet> result) {
    if (result instanceof Rejection no) {
      throw new IllegalStateException(from.id() + " does not list its rows: " + no.cause().code());
    }
    var answer = (ReadResult.Answered<Packet>) result;
    List<Letter> letters = answer.result().letters();
    if (letters.isEmpty()) {
      throw new IllegalStateException(from.id() + " has no rows, because it runs no DiskMachine");
    }
    return new ReadResult.Answered<>(RowPage.of(letters), answer.token());
  }
}
